"""The shapes of the Ingresses in popular charts and installation guides, with the requests that their applications depend on."""

from ..model import (
    ANN,
    BOB,
    PASSTHROUGH,
    PASSWORD,
    SNIPPETS,
    USERS,
    Ask,
    Service,
    Source,
    get,
    https,
    ingress,
)

ANY = "ImplementationSpecific"
LARGE = "x" * (2 << 20)
TO_HTTPS = get("/a").gives(308, "response location = https://@host/a")


def reaches(url: str, service: str = "app", *claims: str) -> Ask:
    return https(url).gives(200, f"service = {service}", f"target = /{url.partition('/')[2]}", *claims)


def uploads(url: str, *headers: str) -> Ask:
    return https(url, *headers, method="PUT", body=LARGE).gives(200, f"size = {len(LARGE)}")


def upgrades(url: str, *headers: str) -> Ask:
    key = ("Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==")
    return https(url, "Connection: Upgrade", "Upgrade: websocket", *key, *headers).gives(101)


CHUNKS = "Transfer-Encoding: chunked"
case = Source("charts")
case(
    "gitlab",
    "web and registry, through cluster IPs",
    ingress(proxy_body_size="512m", proxy_read_timeout=600, proxy_connect_timeout=15, service_upstream=True).tls(),
    ingress(
        "registry.@host/ registry",
        proxy_body_size=0,
        proxy_read_timeout=900,
        proxy_request_buffering="off",
        proxy_buffering="off",
    )
    .tls("registry.@host")
    .named("registry"),
    reaches("/api/v4/projects/team%2Fshop", "cluster IP of app"),
    uploads("/team/shop.git/git-receive-pack", CHUNKS),
    uploads("registry.@host/v2/shop/blobs/uploads/1", CHUNKS),
    upgrades("/-/cable"),
)
case(
    "harbor",
    "paths with slashes, and annotations of two prefixes",
    ingress(
        *(f"/{path}/ core" for path in ("api", "service", "v2", "c")),
        "/ portal",
        ssl_redirect=True,
        proxy_body_size=0,
        **{"ingress.kubernetes.io/ssl-redirect": True, "ingress.kubernetes.io/proxy-body-size": 0},
    ).tls(),
    reaches("/v2/", "core"),
    reaches("/harbor/projects", "portal"),
    uploads("/v2/a/blobs/uploads/1"),
    TO_HTTPS,
)
case(
    "argo-cd",
    "terminated TLS, and a host for gRPC",
    ingress("/ app:http", force_ssl_redirect=True, backend_protocol="HTTP").tls(),
    ingress("grpc.@host/ app:grpc", backend_protocol="GRPC").tls("grpc.@host").named("grpc"),
    reaches("/applications"),
    https("grpc.@host/version.Service/Get", is_grpc=True).gives(200, "version = HTTP/2.0"),
    TO_HTTPS,
)
case(
    "argo-cd-passthrough",
    "the pod ends TLS",
    PASSTHROUGH,
    ingress("/ app:https", force_ssl_redirect=True, ssl_passthrough=True, backend_protocol="HTTPS"),
    reaches("/applications", "app", "certificate = pod"),
    TO_HTTPS,
)
case(
    "keycloak",
    "sessions and large headers",
    Service("app", 3),
    ingress(f"/ app:https {ANY}", backend_protocol="HTTPS", proxy_buffer_size="128k", affinity="cookie").tls(),
    reaches("/realms/a", "app", "scheme = https", "backend x-forwarded-proto = https", "backend x-forwarded-port = 443"),
    https("/?header=Token&value=" + "t" * 6000, has_session=True, times=6).gives(
        200, "moved = False", "response token ~ t{6000}"
    ),
)
case(
    "grafana",
    "below a path",
    ingress(f"/grafana/?(.*) app {ANY}", rewrite_target="/$1", use_regex=True).tls(),
    https("/grafana/d/1?from=now").gives(200, "target = /d/1?from=now"),
    upgrades("/grafana/api/live/ws"),
)
case(
    "rancher",
    "long timeouts",
    ingress(f"/ app {ANY}", proxy_connect_timeout=30, proxy_read_timeout=1800, proxy_send_timeout=1800).tls(),
    reaches("/v3", "app", "backend x-forwarded-proto = https"),
    upgrades("/v3/connect"),
)
case(
    "longhorn",
    "a password and large images",
    USERS,
    PASSWORD.annotated(ssl_redirect=False, proxy_body_size="10000m"),
    get().gives(401),
    get("/", ANN).gives(200),
    uploads("/v1/backingimages", ANN),
    upgrades("/v1/ws/volumes", ANN),
)
case(
    "minio",
    "signed paths and a console",
    ingress("/", "console.@host/ console", proxy_body_size=0).tls("@host", "console.@host"),
    reaches("/bucket/a%20b%2Bc//d?uploads=", "app", "backend host = @host"),
    uploads("/bucket/key"),
    upgrades("console.@host/ws/objects"),
)
case(
    "vault",
    "TLS to the pod",
    ingress("/ app:443", backend_protocol="HTTPS").tls(),
    https("/v1/secret/", "X-Vault-Token: t", method="LIST").gives(
        200, "method = LIST", "scheme = https", "backend x-vault-token = t"
    ),
)
case(
    "jupyterhub",
    "kernels and notebooks",
    ingress("/ app:http", proxy_body_size="64m").tls(),
    reaches("/user/a%40b/lab", "app", "backend x-scheme = https"),
    upgrades("/user/a/api/kernels/1/channels"),
    uploads("/user/a/api/contents/n"),
)
case(
    "airflow",
    "two prefixes",
    ingress(f"/airflow app:http {ANY}").tls(),
    ingress(f"/airflow/flower flower {ANY}").named("flower"),
    reaches("/airflow/home"),
    reaches("/airflow/flower/tasks", "flower"),
)
case(
    "sentry",
    "an expression for the relay",
    ingress(f"/api/store relay {ANY}", f"/api/[1-9][0-9]*/(.*) relay {ANY}", f"/ app {ANY}", use_regex=True).tls(),
    reaches("/api/12/envelope/", "relay"),
    reaches("/api/store/", "relay"),
    reaches("/api/0/projects/"),
)
case(
    "gitea",
    "pushes",
    ingress(proxy_body_size="512m").tls(),
    reaches("/a/b/src/branch/fix%2Fone"),
    uploads("/a/b.git/git-receive-pack", CHUNKS),
)
case(
    "mastodon",
    "streaming and media",
    ingress("/", "/api/v1/streaming streaming", proxy_body_size="40m").tls(),
    reaches("/@ann"),
    reaches("/api/v1/streaming/public", "streaming"),
    upgrades("/api/v1/streaming"),
    uploads("/api/v2/media"),
)
case(
    "matrix",
    "workers and escaped identifiers",
    ingress(
        f"/_matrix/client/(r0|v3)/sync$ worker {ANY}",
        "/_matrix",
        "/.well-known/matrix known",
        use_regex=True,
        proxy_body_size="50m",
    ).tls(),
    reaches("/_matrix/client/v3/sync?since=1", "worker"),
    reaches("/_matrix/federation/v1/state/%21a%3Ab.test"),
    reaches("/.well-known/matrix/server", "known"),
    uploads("/_matrix/media/v3/upload"),
)
case(
    "oauth2-proxy",
    "a login on the same host",
    ingress("/oauth2 proxy").tls().named("proxy"),
    ingress(
        auth_url="https://$host/oauth2/auth",
        auth_signin="https://$host/oauth2/start?rd=$escaped_request_uri",
        auth_response_headers="X-Auth-Request-User",
    ).tls(),
    https("/a").gives(302, "response location = https://@host/oauth2/start?rd=%2Fa"),
    reaches("/oauth2/start", "proxy"),
    https("/a", BOB).gives(200, "service = app", "backend x-auth-request-user = bob"),
)
BROKERS = ("bootstrap", "broker-0", "broker-1")
case(
    "strimzi",
    "a host for each broker, without Secrets",
    PASSTHROUGH,
    *(
        ingress(
            f"{name}.@host/ {name}:443",
            ssl_passthrough=True,
            backend_protocol="HTTPS",
            **{"ingress.kubernetes.io/ssl-passthrough": True},
        )
        .having(tls=[{"hosts": [f"{name}.@host"]}])
        .named(name)
        for name in BROKERS
    ),
    *(reaches(f"{name}.@host/", name, "certificate = pod") for name in BROKERS),
)
BOARD = {"backend_protocol": "HTTPS", "ssl_passthrough": True, "ssl_redirect": True}
case(
    "dashboard",
    "passed through",
    PASSTHROUGH,
    ingress(f"/ app:443 {ANY}", **BOARD).tls(),
    reaches("/", "app", "certificate = pod"),
    TO_HTTPS,
)
case(
    "dashboard-path",
    "terminated below a path",
    PASSTHROUGH,
    SNIPPETS,
    ingress(
        f"/board(/|$)(.*) app:443 {ANY}", rewrite_target="/$2", configuration_snippet="rewrite ^(/board)$ $1/ redirect;", **BOARD
    ).tls(),
    https("/board/api").gives(200, "target = /api", "certificate = own", "scheme = https"),
    https("/board").gives(302, "response location = https://@host/board/"),
)
case(
    "authelia",
    "a login of another namespace",
    SNIPPETS,
    Service("@ns-login/sso"),
    ingress(
        auth_url="http://sso.@ns-login.svc.cluster.local/api/authz/auth-request",
        auth_method="GET",
        auth_signin="https://sso.@host?rm=$request_method",
        auth_response_headers="Remote-User,Remote-Groups,Remote-Asked",
        auth_snippet="proxy_set_header X-Forwarded-Method $request_method;",
    ).tls(),
    https("/a").gives(302, "response location = https://sso.@host?rm=GET&rd=https://@host%2Fa"),
    https("/a", BOB, "Remote-Groups: admins").gives(
        200, "backend remote-user = bob", "no backend remote-groups", "backend remote-asked = GET"
    ),
)
case(
    "authentik",
    "an outpost of another namespace on the same host",
    SNIPPETS,
    ingress(
        auth_url="http://outpost.@ns-login.svc.cluster.local:80/outpost.test/auth/nginx",
        auth_signin="https://@host/outpost.test/start?rd=$scheme://$http_host$escaped_request_uri",
        auth_response_headers="Set-Cookie,X-authentik-username,X-authentik-groups,Remote-Asked",
        auth_snippet="proxy_set_header X-Forwarded-Host $http_host;",
    ).tls(),
    ingress("/outpost.test outpost:http", affinity="cookie", proxy_buffer_size="16k", proxy_buffers_number=4).named(
        "@ns-login/outpost"
    ),
    https("/a").gives(302, "response location = https://@host/outpost.test/start?rd=https://@host%2Fa"),
    reaches("/outpost.test/start", "outpost"),
    https("/a", BOB).gives(200, "backend x-authentik-username = bob", "backend remote-asked = @host"),
)
DISCOVERY = r"""
server_tokens off;
proxy_hide_header X-Powered-By;
rewrite ^/.well-known/webfinger /index.php/.well-known/webfinger last;
rewrite ^/.well-known/nodeinfo /index.php/.well-known/nodeinfo last;
rewrite ^/.well-known/host-meta /public.php?service=host-meta last;
rewrite ^/.well-known/host-meta.json /public.php?service=host-meta-json;
location = /.well-known/carddav { return 301 $scheme://$host/remote.php/dav; }
location = /.well-known/caldav { return 301 $scheme://$host/remote.php/dav; }
location = /robots.txt { allow all; log_not_found off; access_log off; }
location ~ ^/(?:build|tests|config|lib|3rdparty|templates|data)/ { deny all; }
location ~ ^/(?:autotest|occ|issue|indie|db_|console) { deny all; }
"""
case(
    "nextcloud",
    "discovery and closed folders",
    SNIPPETS,
    ingress(server_snippet=DISCOVERY, proxy_body_size="4G", enable_cors=True, cors_allow_headers="X-Forwarded-For").tls(),
    https("/.well-known/webfinger?resource=a").gives(200, "target = /index.php/.well-known/webfinger?resource=a"),
    https("/.well-known/host-meta").gives(200, "target = /public.php?service=host-meta"),
    https("/.well-known/caldav").gives(301, "response location = https://@host/remote.php/dav"),
    https("/config/a").gives(403),
    https("/occ").gives(403),
    https("/?header=X-Powered-By&value=PHP", method="PROPFIND").gives(200, "no response x-powered-by"),
    uploads("/remote.php/dav/files/a"),
)
OVERRIDE = "l5d-dst-override $service_name.$namespace.svc.cluster.local:$service_port;"
case(
    "linkerd",
    "the destination in a header",
    SNIPPETS,
    ingress(configuration_snippet=f"proxy_set_header {OVERRIDE}\ngrpc_set_header {OVERRIDE}"),
    get().gives(200, "backend l5d-dst-override = app.@ns.svc.cluster.local:80"),
)
