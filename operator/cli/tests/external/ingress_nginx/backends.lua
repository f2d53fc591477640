-- All pods: applications, authorization services, error services and mirrors. Each writes down the requests that it gets.
local var, header = ngx.var, ngx.header
local asked = ngx.req.get_headers(0)

-- One line with tabs between the fields, which no header of the test contains.
local function record()
  local fields = {
    var.http_x_probe or "", var.server_addr, var.request_method, var.request_uri, var.request_body and #var.request_body or 0,
    var.server_protocol == "HTTP/2.0" and "HTTP/2" or "HTTP/1", var.scheme, var.ssl_server_name or "", var.ssl_client_s_dn or "",
  }
  for name, values in pairs(ngx.req.get_headers(0, true)) do
    for _, value in ipairs(type(values) == "table" and values or { values }) do fields[#fields + 1] = name .. ":" .. value end
  end
  local file = assert(io.open("backends.log", "a"))
  file:write(table.concat(fields, "\t"), "\n")
  file:close()
end

local function authorize()
  local session = var.cookie_session
  ngx.status = ({ ann = 200, anonymous = 202, banned = 403, broken = 500, moved = 302 })[session] or 401
  header["X-Internal"] = "not for the backend"
  if session == "ann" then header["X-User"], header["X-Email"] = "ann", "ann@example.test" end
  if ngx.status == 401 then header["X-Reason"] = "unknown" end
  if session == "moved" then header["Location"] = "https://sso.external.test/moved" end
  if ngx.status == 401 then header["WWW-Authenticate"] = 'Bearer realm="sso"' end
  if var.cookie_refresh then header["Set-Cookie"] = "session=renewed; Path=/" end
end

local function respond()
  -- X-Failing names a pod that responds with 503.
  ngx.status = asked["x-failing"] == var.server_addr and 503 or tonumber(asked["x-status"]) or 200
  header["X-Powered-By"], header["Cache-Control"], header["X-Frame-Options"] = "test", "no-cache", "ALLOWALL"
  if asked["x-login"] then header["Set-Cookie"] = "id=1; Domain=inner.test; Path=/app/cart" end
  if ngx.status == 302 then header["Location"] = "http://inner.test/app/next?a=b" end
  if asked["x-internals"] then header["X-Pad"], header["X-Accel-Expires"], header["X-Accel-Buffering"] = "pad", "0", "no" end
  if asked["x-delay"] then ngx.sleep(tonumber(asked["x-delay"])) end
end

-- nginx announces a body that it never sends to a mirror with `mirror-request-body: off`, which has this host, and to the page for
-- 413 if it has not yet discarded the whole body.
if var.host ~= "copy.test" and asked["x-code"] ~= "413" then ngx.req.read_body() end
record()
local network = var.server_addr:match("^198%.19%.(%d+)")
if network == "0" then
  authorize()
elseif network == "1" then
  -- X-Page-Status stands for a service that does not repeat the status which it is given.
  ngx.status = tonumber(asked["x-page-status"] or asked["x-code"]) or 404
else
  respond()
end
local body = "pod " .. var.server_addr .. (" "):rep(asked["x-padding"] or 0)
if network == "1" and asked["x-code"] then
  -- Postern's request for a page lacks X-Probe like all headers of the client, so the page shows what the service was told.
  for _, name in ipairs({ "x-code", "x-namespace", "x-ingress-name" }) do
    body = body .. " " .. name .. "=" .. (asked[name] or "")
  end
end
header["Content-Type"], header["Content-Length"] = "text/x-pod", not asked["x-stream"] and #body or nil
ngx.print(body)
