"""Sends the same requests to Postern and to nginx, and compares their access logs."""

import json
import re
import shutil
import signal
import subprocess
from collections.abc import Callable

from rig import GATEWAY_API, INGRESSES, Object, Rig, resource, send, wait_for
from rigs import free_ports

DEFAULT = (
    '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent" $request_length '
    "$request_time [$proxy_upstream_name] [$proxy_alternative_upstream_name] $upstream_addr $upstream_response_length "
    "$upstream_response_time $upstream_status $req_id"
)
VARIABLES = (
    "arg_q args content_length host http_host http_user_agent http_x_forwarded_for https ingress_name is_args location_path msec "
    "namespace proxy_add_x_forwarded_for proxy_protocol_addr remote_user request_completion request_method request_uri scheme "
    "sent_http_x_note server_addr server_name server_protocol service_name service_port ssl_cipher ssl_client_verify ssl_protocol "
    "ssl_server_name status time_iso8601 upstream_cache_status upstream_connect_time upstream_header_time upstream_http_x_note uri"
)
OBJECT = "{" + ", ".join(f'"{name}": "${name}"' for name in VARIABLES.split()) + "}"
TIMES_AND_IDS = r"\d\d/\w{3}/\d{4}(:\d\d){3} [+-]\d{4}|\d{4}-\d\d-\d\dT[\d:]{8}[+-]\d\d:\d\d|(?<![\d.])\d+\.\d{3}\b|\b[0-9a-f]{32}\b"


def forwarded(ports: list[int]) -> None:
    """Send requests of which 14 are logged, and a connection."""
    send(ports, "GET /")
    send(ports, "GET /old? HTTP/1.0", "User-Agent: ")
    send(ports, "HEAD /api/head")
    send(ports, "POST /api/orders?Q=1&b=%20", "X-Status: 201", "X-Forwarded-For: 192.0.2.1", body="x" * 3000)
    send(ports, 'GET /a//b/../caf%C3%A9?q="é"', 'User-Agent: a "b" \\ é\tc', "Referer: http://shop.test/$status", host="Shop.Test:80")
    send(ports, "GET /user", "Authorization: Basic YW4ibjpzZWNyZXQ=", "X-Request-ID: mine")
    send(ports, "GET /token", "Authorization: Bearer YW4ibjpzZWNyZXQ=")
    send(ports, "GET /canary", "X-Canary: always")
    send(ports, "GET /failure", "X-Status: 500")
    send(ports, "GET /left", "X-Hang: 1")
    send(ports, "GET /api/tls", host="tls.test", tls=True)
    send(ports, "GET /a.b/c?d", host="files.test")
    for path in ("/quiet", "/silent", "/ping", "/PING", "/ping?x", "/pings"):
        send(ports, f"GET {path}")
    send(ports, "GET /", host="unknown.test")
    send(ports, "GET /healthz", host="unknown.test")
    send(ports[2:], "GET /stream")


def refused(ports: list[int]) -> None:
    """Send requests that the proxy responds to. They use HEAD, since its pages are not those of nginx."""
    send(ports, "HEAD /down")
    send(ports, "HEAD /empty")
    send(ports, "HEAD /", host="tls.test")
    send(ports, "HEAD /api/x", host="tls.test")
    send(ports, "HEAD /other", host="files.test")


def location(path: str, ingress: str, service: str, more: str = "", prefix: str = "") -> str:
    port = {"api": "http", "": ""}.get(service, "80")
    upstream = f"shop-{service}-{port}" if service else "upstream-default-backend"
    return f"""location {prefix}{path} {{
        set $namespace shop; set $ingress_name {ingress}; set $service_name "{service}"; set $service_port "{port}";
        set $location_path {path}; set $proxy_upstream_name {upstream}; set $proxy_alternative_upstream_name "";
        {more} proxy_pass http://{"down" if service == "down" else "up"}; }}"""


class Log(Rig):
    def lines(self, name: str, process: subprocess.Popen[bytes]) -> list[str]:
        process.send_signal(signal.SIGQUIT if name == "nginx" else signal.SIGTERM)
        process.wait()
        return sorted(re.sub(TIMES_AND_IDS, "*", (self.folder / f"{name}.log").read_text()).splitlines())

    def of_nginx(self, log_format: str, traffic: Callable[[list[int]], None]) -> list[str]:
        ports, up = free_ports(3), f"127.0.0.1:{self.endpoints['web']}"
        listen, to_https = f"listen 127.0.0.1:{ports[0]};", "if ($scheme = http) { return 308 https://$host; }"
        canary = "if ($http_x_canary = always) { set $proxy_alternative_upstream_name shop-next-80; }"
        files = location(r"/a\.b/(.*)", "files", "api", r"rewrite /a\.b/(.*) /$1 break;", "~* ^")
        (self.folder / "nginx.conf").write_text(f"""
            load_module /usr/lib/nginx/modules/ngx_stream_module.so;
            daemon off; master_process off; pid nginx.pid; error_log stderr crit; events {{}}
            stream {{
                log_format line '[$remote_addr] [$time_local] $protocol $status $bytes_sent $bytes_received $session_time';
                server {{ listen 127.0.0.1:{ports[2]}; access_log nginx.log line; proxy_pass {up}; }}
            }}
            http {{
                {" ".join(f"{kind}_temp_path {kind};" for kind in ("client_body", "fastcgi", "proxy", "scgi", "uwsgi"))}
                log_format line {log_format};
                map $request_uri $loggable {{ /ping 0; default 1; }}
                map $http_x_request_id $req_id {{ default $http_x_request_id; "" $request_id; }}
                access_log nginx.log line if=$loggable;
                upstream up {{ server {up}; }}
                # ingress-nginx makes three attempts, even with one endpoint.
                upstream down {{ {f"server 127.0.0.1:{self.endpoints['down']} max_fails=0;" * 3} }}
                server {{ {listen} access_log off; return 404; }}
                server {{ {listen} server_name shop.test; {location("/", "web", "web", canary)} {location("/api", "web", "api")}
                    {location("/down", "web", "down")} {location("/empty", "web", "empty", "return 503;")}
                    {location("/quiet", "quiet", "api", "access_log off;")} {location("/silent", "silent", "api", "access_log off;")} }}
                server {{ {listen} server_name files.test; {files} {location("/", "files", "", "return 404;")} }}
                server {{ {listen} server_name tls.test; listen 127.0.0.1:{ports[1]} ssl; ssl_certificate tls.crt; ssl_certificate_key tls.key;
                    {location("/", "secure", "web", to_https)} {location("/api", "secure", "api", to_https)} }}
            }}""")
        nginx = self.start("nginx", shutil.which("nginx") or "/usr/sbin/nginx", "-p", self.folder, "-c", "nginx.conf", "-e", "stderr")
        wait_for("nginx", lambda: send(ports, "GET /", host="unknown.test"))
        traffic(ports)
        wait_for("the last line", lambda: " TCP " in (self.folder / "nginx.log").read_text())
        return self.lines("nginx", nginx)

    def of_postern(self, settings: Object, telemetry: Object, traffic: Callable[[list[int]], object]) -> list[str]:
        self.write(INGRESSES, {"skip-access-log-urls": "/ping"} | settings, telemetry)
        postern = self.serve()
        traffic(self.ports)
        return self.lines("postern", postern)

    def compare(self, log_format: str, settings: Object) -> None:
        def traffic(ports: list[int]) -> None:
            refused(ports)
            forwarded(ports)

        expected = self.of_nginx(log_format, traffic)
        self.assertEqual(len(expected), 20)
        self.assertCountEqual(self.of_postern(settings, {}, traffic), expected)

    def test_default_line(self) -> None:
        self.compare(f"'{DEFAULT}'", {})

    def test_many_variables(self) -> None:
        text = OBJECT + r"""' ' \"${status}x\"\t."""
        self.compare(f"'{text}'", {"log-format-upstream": text})

    def test_escaping_for_json(self) -> None:
        self.compare(f"escape=json '{OBJECT}'", {"log-format-upstream": OBJECT, "log-format-escape-json": "true"})

    def test_no_escaping(self) -> None:
        self.compare(f"escape=none '{DEFAULT}'", {"log-format-escape-none": "true"})

    def test_key_turns_off_only_the_lines_of_requests(self) -> None:
        settings = {"disable-http-access-log": "true", "log-format-stream": "$protocol $server_port"}
        self.assertEqual(self.of_postern(settings, {}, forwarded), ["TCP 9000"])

    def test_parameters_bring_json_back(self) -> None:
        lines = self.of_postern({}, {"accessLog": {"format": "JSON", "fields": ["url.path"]}}, forwarded)
        paths = [json.loads(line).get("url.path") for line in lines]
        self.assertEqual((len(paths), "/user" in paths, "/quiet" in paths), (15, True, False))

    def test_template_of_a_gateway_shows_no_credentials_and_stays_one_line(self) -> None:
        spec = {"parentRefs": [{"name": "web"}], "rules": [{"backendRefs": [{"name": "web", "port": 80}]}]}
        log = {"template": "$postern_route $proxy_upstream_name $uri [$http_cookie$cookie_a$http_authorization$typo]", "escape": "None"}
        self.write([resource(f"{GATEWAY_API}/v1", "HTTPRoute", "app", spec=spec)], {}, {"accessLog": log})
        postern = self.serve(drop_in=False)
        send(self.ports, "GET /a%0Ab", "Cookie: a=secret", "Authorization: secret")
        self.assertEqual(self.lines("postern", postern), [r"HTTPRoute/shop/app shop-web-80 /a\x0Ab []"])
