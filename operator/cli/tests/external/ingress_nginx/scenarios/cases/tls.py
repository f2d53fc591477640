"""Upstream's tests of certificates, handshakes and HSTS. Any generated certificate counts as its fake one, whatever its name."""

from ..model import (
    ALONE,
    APP,
    FORWARDED,
    OK,
    PASSTHROUGH,
    Certificate,
    Data,
    Gone,
    Source,
    arguments,
    config,
    get,
    https,
    ingress,
)

SECURE, OWN, GENERATED = ingress().tls(), https().gives(200, "certificate = own"), https().gives(200, "certificate = generated")
for number, ciphers in {1: "ALL:!aNULL:RC4+RSA:+HIGH:+LOW", 2: "ALL:!aNULL:RC4+RSA@STRENGTH:+HIGH@SECLEVEL=0"}.items():
    Source("annotations/sslciphers")(
        number, "a list of ciphers", ingress(ssl_ciphers=ciphers, ssl_prefer_server_ciphers=number == 2), https(sni="").gives(200)
    )

DEFAULT = (arguments("--default-ssl-certificate=@ns/default"), Certificate("default", ()))
case = Source("settings/default_ssl_certificate")
case(1, "for a catch-all", *DEFAULT, ingress().having(rules=None, defaultBackend=APP), https().gives("certificate = default"))
case(
    2,
    "for a host whose own does not fit",
    *DEFAULT,
    Certificate("unfit", ("other.test",)),
    ingress().tls(secret="unfit"),
    https().gives("certificate = default"),
)
# The certificate names no responder yet. It needs one once Postern staples.
Source("settings/ocsp/ocsp")(1, "a stapled status", config(enable_ocsp=True), SECURE, OWN, https().gives(200, "stapled = True"))
case = Source("settings/ssl_passthrough")
case(1, "another inner port", PASSTHROUGH, arguments("--ssl-passthrough-proxy-port=1442"), get().gives(404))
case(
    2,
    "only annotated hosts pass",
    PASSTHROUGH,
    ingress("/ app:443", ssl_passthrough=True).tls(),
    ingress("b.@host/ app:443").tls("b.@host").named("plain"),
    https("127.0.0.1/", sni="@host").gives(200, "certificate = pod"),
    https("127.0.0.1/", sni="b.@host").gives(404, "certificate = own"),
)

HSTS, PRELOAD = (
    "response strict-transport-security = max-age=600",
    config(hsts_max_age=600, hsts_include_subdomains=False, hsts_preload=True),
)
SUITE = "ECDHE-RSA-AES256-GCM-SHA384"
case = Source("settings/tls")
case(
    1,
    "version and cipher",
    config(ssl_protocols="TLSv1.2", ssl_ciphers=f"{SUITE}:ECDHE-RSA-AES256-SHA"),
    Certificate("rsa", ("@host",)),
    ingress().tls(secret="rsa"),
    https().gives(200, "tls = TLSv1.2", f"cipher = {SUITE}"),
)
case(2, "the age of HSTS", config(hsts_max_age=600), SECURE, https().gives(200, f"{HSTS}; includeSubDomains"))
case(3, "without subdomains", config(hsts_max_age=600, hsts_include_subdomains=False), SECURE, https().gives(200, HSTS))
case(4, "with preload", PRELOAD, SECURE, https().gives(200, f"{HSTS}; preload"))
case(
    5,
    "it replaces the pod's",
    PRELOAD,
    SECURE,
    https("/?header=Strict-Transport-Security&value=max-age=1").gives(f"{HSTS}; preload"),
)
case(6, "the redirect has no port", SECURE, get().gives(308, "response location = https://@host"))
case(
    7,
    "nor with a forwarded host",
    FORWARDED,
    SECURE,
    get("/", "X-Forwarded-Host: outer.test:80").gives(308, "response location = https://outer.test"),
)

Source("ssl/http_redirect")(
    1, "the Secret is missing", ingress().tls(secret="absent"), get().gives(308, "response location = https://@host")
)
Source("ssl/secret_update")(2, "the Secret is empty", Data("Secret", "empty", {}), ingress().tls(secret="empty"), GENERATED)
Source("defaultbackend/ssl")(
    1,
    "a certificate without any Ingress",
    ALONE,
    *(https(url, sni="").gives("certificate = generated") for url in ("127.0.0.1/", "/")),
)
case = Source("lua/dynamic_certificates")
case(1, "tls is added", ingress(), OK, SECURE, OWN)
case(2, "the Secret comes later", Gone("Secret", "own"), SECURE, GENERATED, Certificate("own", ()), OWN)
case(3, "a host with a final dot", SECURE, https("@host./").gives(200, "certificate = own"))
case(4, "a renewal", SECURE, OWN, Certificate("own", ("@host",), "renewed"), https().gives(200, "certificate = renewed"))
case(5, "the Secret is deleted", SECURE, OWN, Gone("Secret", "own"), GENERATED)
case(
    6,
    "the rule gets another host",
    SECURE,
    OWN,
    ingress("new-@host/").tls(),
    https("new-@host/").gives(200, "certificate = generated"),
)
case(7, "tls is removed", SECURE, OWN, ingress(), OK)
