-- All pods of the scenarios. The response describes the request, one fact a line. The query chooses other behavior.
local var, header, query = ngx.var, ngx.header, ngx.req.get_uri_args()
ngx.req.read_body()
header["Content-Type"] = query.type or var.http_content_type == "application/grpc" and "application/grpc" or "text/plain"
if query.sleep and (not query.pod or query.pod == var.server_addr:match("%d+$") % 16 .. "") then ngx.sleep(query.sleep) end
if query.header then header[query.header] = query.value end
ngx.status = tonumber(not var.http_x_code and query.status) or 200

if var.http_x_original_url and (var.uri:find("verify") or var.uri:find("auth")) then
  if var.http_authorization == "Basic " .. ngx.encode_base64("bob:builder") then
    header["Remote-User"], header["X-Auth-Request-User"], header["X-authentik-username"] = "bob", "bob", "bob"
    header["Remote-Asked"] = (var.http_x_forwarded_method or "") .. (var.http_x_forwarded_host or "")
  else
    ngx.status = 401
  end
elseif var.http_upgrade then
  ngx.status, header["Upgrade"] = 101, var.http_upgrade
  return ngx.send_headers()
end

local lines = {
  "pod\t" .. var.server_addr, "method\t" .. var.request_method, "target\t" .. var.request_uri, "scheme\t" .. var.scheme,
  "version\t" .. var.server_protocol, "size\t" .. #(var.request_body or ""), "client\t" .. (var.ssl_client_s_dn or ""),
  "sni\t" .. (var.ssl_server_name or ""),
}
for name, values in pairs(ngx.req.get_headers(0, true)) do
  for _, value in ipairs(type(values) == "table" and values or { values }) do
    lines[#lines + 1] = "backend " .. name:lower() .. "\t" .. value .. "\nnames\t" .. name
  end
end
local body = query.bytes and not var.http_x_code and ("x"):rep(query.bytes) or table.concat(lines, "\n")
header["Content-Length"] = #body
ngx.print(body)
