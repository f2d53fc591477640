"""Upstream's tests of Services, protocols of backends, error pages and TCP services."""

from ..model import (
    OK,
    OUTSIDE,
    SNIPPETS,
    Certificate,
    Data,
    Gone,
    Service,
    Source,
    arguments,
    config,
    get,
    https,
    ingress,
)

UNAVAILABLE = get().gives(503)
for number, size in enumerate(("1000", "1K", "1k", "1m", "1M", "1b"), 1):
    Source("annotations/clientbodybuffersize")(number, f"a buffer of {size}", ingress(client_body_buffer_size=size), OK)

PAGE = (200, "service = pages", "backend x-ingress-name = main", "backend x-request-id = mine")
Source("annotations/default_backend")(
    1,
    "it stands in for a missing Service",
    Service("pages"),
    ingress("/ missing", default_backend="pages"),
    get("/a/b", "X-Request-ID: mine").gives(*PAGE, "backend x-code = 503", "backend x-service-name = missing"),
)
PAGED, LOST = ingress(custom_http_errors=404, default_backend="pages"), get("/?status=404", "X-Request-ID: mine")
Source("annotations/disableproxyintercepterrors")(
    1,
    "the pod's error stays, or becomes a page with its own status",
    Service("pages"),
    PAGED.annotated(disable_proxy_intercept_errors=True),
    LOST.gives(404, "service = app"),
    PAGED.annotated(disable_proxy_intercept_errors=False),
    LOST.gives(*PAGE, "backend x-code = 404", "backend x-service-name = app"),
)
Source("annotations/fastcgi")(
    4, "a FastCGI pod", ingress("/a app:9000", backend_protocol="FCGI"), get("/a").gives(200, "body = from FastCGI")
)

ALIAS = (Service("app"), Service("alias", external_name="app.@ns.svc.cluster.local"))
GRPC, CALL = ingress("/ alias:50051", backend_protocol="GRPC").tls(secret="absent"), https("/shop.Cart/Add", is_grpc=True)
CALLED = (200, "version = HTTP/2.0", "backend content-type = application/grpc", "backend host = @host")
TIMED = ingress("/ app:50051", backend_protocol="GRPC", proxy_connect_timeout=3, proxy_send_timeout=3, proxy_read_timeout=3)
NAMING = "# for SNI\ngrpc_ssl_name app.@ns.svc.cluster.local;\ngrpc_ssl_server_name on;\ngrpc_ssl_ciphers HIGH:!aNULL:!MD5;"
case = Source("annotations/grpc")
case(1, "behind an ExternalName", *ALIAS, GRPC, CALL.gives(*CALLED))
case(
    2,
    "a login replaces metadata",
    *ALIAS,
    GRPC.annotated(auth_url=f"http://{OUTSIDE}/?header=Authorization&value=checked", auth_response_headers="Authorization"),
    https("/shop.Cart/Add", "Authorization: mine", is_grpc=True).gives(200, "backend authorization = checked"),
)
case(
    3,
    "with TLS",
    SNIPPETS,
    *ALIAS,
    ingress("/ alias:443", backend_protocol="GRPCS", configuration_snippet=NAMING).tls(secret="absent"),
    CALL.gives(*CALLED, "scheme = https"),
)
case(4, "within the timeouts", TIMED, get("/shop.Cart/Add", is_grpc=True).gives(*CALLED))
case(5, "beyond them", TIMED, get("/shop.Cart/Add?sleep=9", is_grpc=True).gives("status !~ ^0$", "no service"))
Source("settings/grpc")(1, "with a buffer size", config(grpc_buffer_size_kb=8), *ALIAS, GRPC, CALL.gives(*CALLED))

for number, more in enumerate(
    (
        {},
        {"proxy_ssl_verify": "on", "proxy_ssl_verify_depth": 2, "proxy_ssl_server_name": "on"},
        {"proxy_ssl_ciphers": "HIGH:!AES"},
        {"proxy_ssl_protocols": "TLSv1.2 TLSv1.3"},
    ),
    1,
):
    Source("annotations/proxyssl")(
        number,
        "TLS settings leave a cleartext backend alone",
        Certificate("client", ()),
        ingress(proxy_ssl_secret="@ns/client", **more).tls(),
        get().gives(308),
        https().gives(200),
    )

VIRTUAL = get().gives(200, "service = cluster IP of app")
case = Source("annotations/serviceupstream")
case(1, "by annotation", ingress(service_upstream=True), VIRTUAL)
case(2, "by the ConfigMap", config(service_upstream=True), ingress(), VIRTUAL)
case(3, "the annotation wins", config(service_upstream=True), ingress(service_upstream=False), OK)

case = Source("servicebackend/service_backend")
case(1, "no Service", ingress("/ missing"), UNAVAILABLE)
case(2, "no pods", Service("app", 0), ingress(), UNAVAILABLE)
ONE, FAR = (
    Service("app", external_name="one.outside.test"),
    get().gives(200, "service = one.outside.test", "backend x-forwarded-host = @host"),
)
NAMED = ingress("/ app:http", upstream_vhost="one.outside.test")
case = Source("servicebackend/service_externalname")
case(
    1,
    "a name without a domain",
    Service("real"),
    Service("app", external_name="real", has_ports=False),
    ingress(),
    get().gives(200),
)
case(
    2,
    "without ports",
    Service("app", external_name="one.outside.test", has_ports=False),
    ingress(upstream_vhost="one.outside.test"),
    FAR,
)
case(3, "with ports", ONE, ingress(upstream_vhost="one.outside.test"), FAR)
case(
    4,
    "an unknown name",
    Service("app", external_name="none.outside.test", has_ports=False),
    ingress(),
    get().gives("status ~ ^5"),
)
case(5, "a named port", ONE, NAMED, FAR)
case(6, "a final dot", Service("app", external_name="one.outside.test.", has_ports=False), ingress(), FAR)
case(
    7,
    "the name is edited",
    ONE,
    NAMED,
    FAR,
    Service("app", external_name="two.outside.test"),
    get().gives(200, "service = two.outside.test"),
)
case(
    8, "the Service comes and goes", Gone("Service", "app"), ingress(), UNAVAILABLE, ONE, FAR, Gone("Service", "app"), UNAVAILABLE
)
Source("settings/disable_service_external_name")(
    1,
    "ExternalName is forbidden",
    arguments("--disable-svc-external-name=true"),
    ONE,
    ingress(),
    ingress("b.@host/ near").named("near"),
    get("b.@host/").gives(200),
    get().gives("status ~ ^5"),
)

EWMA = ingress(load_balance="ewma")
case = Source("lua/dynamic_configuration")
case(2, "a pod is added", EWMA, OK, Service("app", 2), OK)
case(3, "all pods go", EWMA, OK, Service("app", 2), OK, Service("app", 0), UNAVAILABLE)
case(4, "pods come and go", Service("app", 0), EWMA, UNAVAILABLE, Service("app", 2), OK, Service("app", 0), UNAVAILABLE)
case(5, "the algorithm is edited", EWMA, OK, ingress(load_balance="round_robin"), OK)
Source("endpointslices/longname")(1, "the longest name", ingress("/ " + "n" * 63), get().gives(200))
Source("endpointslices/topology")(1, "pods with hints", Service("app", 2, has_hints=True), ingress(), OK)

TCP = (arguments("--tcp-services-configmap=@ns/tcp"), Data("ConfigMap", "tcp", {"7000": "@ns/app:80"}))
case = Source("tcpudp/tcp")
case(1, "a TCP service", *TCP, Service("app"), get(port=7000).gives(200, "service = app"))
case(2, "with an ExternalName", *TCP, ONE, get(port=7000).gives(200, "service = one.outside.test"))
STREAM, RELAYED = "server { listen 7000; proxy_pass 127.0.0.1:80; }", get("127.0.0.1/healthz", port=7000).gives(200)
case = Source("annotations/streamsnippet")
case(1, "a snippet opens a port", SNIPPETS, ingress(stream_snippet=STREAM), RELAYED)
case(
    2,
    "the ConfigMap's needs no permission",
    config(stream_snippet=STREAM),
    ingress(),
    ingress("b.@host/", stream_snippet=STREAM.replace("7000", "7001")).named("second"),
    RELAYED,
)
Source("settings/stream_snippet")(1, "the ConfigMap opens a port", config(stream_snippet=STREAM), ingress(), RELAYED)
