-- What ingress-nginx does in Lua: certificates, the redirect to HTTPS, HSTS, forwarded headers, and the choice of a pod.
local balancer, ssl = require("ngx.balancer"), require("ngx.ssl")

local function read(name)
  local file = assert(io.open(name))
  local text = file:read("*a")
  file:close()
  return text
end

return function(settings)
  local proxy = {}

  local function certificate_of(host)
    return settings.certificates[host] or settings.certificates[(host:gsub("^[^.]+", "*"))]
  end

  local function forwarded(name)
    return settings.uses_forwarded_headers and ngx.var["http_x_forwarded_" .. name] or nil
  end

  local function without_last_slash(target)
    return (target:gsub("/$", ""))
  end

  local function is_for_canary(canary)
    local header = ngx.var["http_" .. canary.header:gsub("-", "_")]
    if header then
      if canary["header-value"] ~= "" then
        if header == canary["header-value"] then return true end
      elseif canary["header-pattern"] ~= "" then
        if ngx.re.find(header, canary["header-pattern"]) then return true end
      elseif header == "always" or header == "never" then
        return header == "always"
      end
    end
    local cookie = ngx.var["cookie_" .. canary.cookie]
    if cookie == "always" or cookie == "never" then return cookie == "always" end
    return math.random(math.max(canary.total, 100)) <= canary.weight
  end

  local function upstream()
    if not ngx.ctx.upstream then
      local primary = settings.upstreams[ngx.var.proxy_upstream_name]
      local other = primary and settings.upstreams[primary.alternative]
      ngx.ctx.upstream = other and other.canary and is_for_canary(other.canary) and other or primary
    end
    return ngx.ctx.upstream
  end

  local function start_session(cookie, number)
    local parts = { cookie.name .. "=" .. number }
    local function add(name, value)
      if value ~= "" then parts[#parts + 1] = name .. "=" .. value end
    end
    add("Expires", cookie.expires ~= "" and ngx.cookie_time(ngx.time() + cookie.expires) or "")
    add("Max-Age", cookie["max-age"])
    add("Domain", cookie.domain)
    add("Path", cookie.path ~= "" and cookie.path or ngx.var.location_path)
    local is_dropped = cookie.is_conditional and cookie.samesite == "None" and (ngx.var.http_user_agent or ""):find("Chrome/[456]")
    add("SameSite", is_dropped and "" or cookie.samesite)
    parts[#parts + 1] = (cookie.secure or ngx.var.https == "on") and "Secure; HttpOnly" or "HttpOnly"
    ngx.header["Set-Cookie"] = table.concat(parts, "; ")
  end

  local chain, key = assert(ssl.parse_pem_cert(read("own.crt"))), assert(ssl.parse_pem_priv_key(read("own.key")))

  function proxy.choose_certificate()
    if certificate_of(ssl.server_name() or "") ~= "own" then return end
    assert(ssl.clear_certs() and ssl.set_cert(chain) and ssl.set_priv_key(key))
  end

  function proxy.rewrite(location)
    local var = ngx.var
    var.pass_access_scheme = forwarded("proto") or var.scheme
    var.pass_port = forwarded("port") or var.proxy_protocol_server_port or var.server_port
    if var.proxy_protocol_server_port == "443" then var.pass_access_scheme = "https" end
    var.best_http_host = forwarded("host") and forwarded("host"):match("^[^,]*") or var.http_host or var.host
    local is_due = location.is_forced or location.is_wanted and certificate_of(var.host)
    if is_due and not location.is_exempt and var.pass_access_scheme == "http" then
      local target = location.keeps_slash and var.request_uri or without_last_slash(var.request_uri)
      local host = var.best_http_host:match("^[^:]*") .. (location.has_port and ":443" or "")
      return ngx.redirect("https://" .. host .. target, settings.redirect_code)
    end
    if not upstream() then return ngx.exit(503) end
  end

  function proxy.header()
    if settings.hsts and ngx.var.scheme == "https" then ngx.header["Strict-Transport-Security"] = settings.hsts end
  end

  function proxy.www_redirect(host)
    local scheme, port = forwarded("proto") or ngx.var.scheme, forwarded("port") or ngx.var.server_port
    return scheme .. "://" .. host .. ":" .. port .. without_last_slash(ngx.var.request_uri)
  end

  function proxy.balance()
    local chosen = upstream()
    local number = chosen.cookie and tonumber(ngx.var["cookie_" .. chosen.cookie.name])
    if number and chosen.cookie.moves and balancer.get_last_failure() then number = number + 1 end
    if not number and not chosen.cookie and chosen.hash_by then
      number = ngx.crc32_long((chosen.hash_by:gsub("%$([%w_]+)", function(name) return ngx.var[name] or "" end)))
      number = number + math.random(chosen.subset)
    elseif not number then
      chosen.turn = (chosen.turn or 0) + 1
      number = chosen.turn
      if chosen.cookie then start_session(chosen.cookie, number) end
    end
    balancer.set_more_tries(1)
    assert(balancer.set_current_peer(unpack(chosen.peers[number % #chosen.peers + 1])))
  end

  return proxy
end
