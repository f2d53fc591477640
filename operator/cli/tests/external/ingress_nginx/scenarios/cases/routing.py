"""Upstream's tests of hosts, paths, classes, rewrites and redirects."""

from ..model import (
    ALONE,
    APP,
    OK,
    SNIPPETS,
    Ask,
    Data,
    Ingress,
    Service,
    Source,
    arguments,
    config,
    get,
    https,
    ingress,
)


def statuses(expected: dict[str, int]) -> list[Ask]:
    return [get(url).gives(status) for url, status in expected.items()]


def redirects(url: str, status: int, location: str) -> Ask:
    return get(url).gives(status, f"response location = {location}")


def arrives(url: str, target: str) -> Ask:
    return get(url).gives(200, f"target = {target}", "backend host = @host")


ALIASED = [get(f"{host}/a").gives(200, f"backend host = {host}") for host in ("@host", "@ns")]
case = Source("annotations/alias")
case(1, "other hosts are unknown", ingress(), ALIASED[0], get("@ns/").gives(404, "body ~ 404 Not Found"))
case(2, "an alias is served", ingress(server_alias="@ns"), *ALIASED)
case(3, "with all Ingresses of the host", ingress("/a"), ingress("/b", server_alias="@ns").named("second"), *ALIASED)

Source("annotations/approot")(1, "the root redirects", ingress(app_root="/home"), redirects("/", 302, "http://@host/home"))
Source("annotations/forcesslredirect")(1, "without tls", ingress(force_ssl_redirect=True), redirects("/", 308, "https://@host"))
Source("annotations/preservetrailingslash")(
    1,
    "the slash stays",
    ingress(ssl_redirect=True, preserve_trailing_slash=True).tls(secret="absent"),
    redirects("/", 308, "https://@host/"),
)
case = Source("annotations/fromtowwwredirect")
case(1, "in cleartext", ingress(from_to_www_redirect=True), redirects("www.@host/a", 308, "http://@host:80/a"))
case(
    2,
    "over TLS",
    SNIPPETS,
    ingress(from_to_www_redirect=True, configuration_snippet='more_set_headers "Asked: $http_host";').tls("@host", "www.@host"),
    https("www.@host/").gives(308, "response location = https://@host:443"),
    https().gives(200, "response asked = @host"),
)
MOVED = ingress("/a missing", permanent_redirect="http://new.test")
case = Source("annotations/redirect")
case(1, "a redirect needs no Service", MOVED, redirects("/a", 301, "http://new.test"))
case(2, "another status", MOVED.annotated(permanent_redirect_code=302), redirects("/a", 302, "http://new.test"))
case = Source("annotations/relativeredirects")
case(
    2,
    "a path becomes a URL",
    ingress("/a", permanent_redirect="/b", relative_redirects=False),
    redirects("/a", 301, "http://@host/b"),
)
case(3, "or stays a path", ingress("/a", permanent_redirect="/b", relative_redirects=True), redirects("/a", 301, "/b"))

case = Source("annotations/rewrite")
case(1, "with a log of rewrites", ingress("/a", rewrite_target="/", enable_rewrite_log=True), arrives("/a", "/"))
UNTOUCHED = arrives("/.well-known/a/b", "/.well-known/a/b")
case(2, "the longer path wins", ingress("/.well-known/a/b"), UNTOUCHED, ingress(rewrite_target="/new").named("all"), UNTOUCHED)
case(
    3,
    "an expression beside a prefix",
    ingress("/a"),
    ingress("/a.+", use_regex=True, rewrite_target="/new").named("second"),
    arrives("/a", "/a"),
    arrives("/a/b", "/new"),
)
case(
    4,
    "a longer expression beats the very path",
    ingress("/a/xyz"),
    ingress("/a/[a-z]{3}", use_regex=True, rewrite_target="/new").named("second"),
    arrives("/a/xyz", "/new"),
)
case(5, "a capture", ingress("/a/(.+)", use_regex=True, rewrite_target="/new/$1"), arrives("/a/b", "/new/b"))


def marked(name: str, rule: str) -> Ingress:
    return ingress(rule, configuration_snippet=f'more_set_input_headers "Rule: {name}";').named(name)


def marks(expected: dict[str, str]) -> list[Ask]:
    return [get(url).gives(200, f"backend rule = {name}") for url, name in expected.items()]


def with_path(path: str, backend: dict[str, object]) -> Ingress:
    return ingress().having(
        rules=[{"host": "@host", "http": {"paths": [{"path": path, "pathType": "Prefix", "backend": backend}]}}]
    )


Source("ingress/deep_inspection")(
    1,
    "directives in a path drop the Ingress",
    with_path("/a{alias /var/run/secrets/;}location ~* ^/b", APP),
    ingress("/c").named("good"),
    *statuses({"/c": 200, "/a": 404, "/b/": 404}),
)
Source("ingress/multiple_rules")(
    1,
    "each rule knows its Service",
    SNIPPETS,
    ingress("/ one", "b.@host/ two", configuration_snippet='more_set_input_headers "Rule: $service_name";'),
    *marks({"/a": "one", "b.@host/a": "two"}),
)
Source("ingress/pathtype_exact")(
    1,
    "exact beats prefix, and older beats newer",
    SNIPPETS,
    marked("exact", "/a app Exact"),
    marked("prefix", "/a"),
    *marks({"/a": "exact", "/a/b": "prefix"}),
    marked("newer", "/a"),
    *marks({"/a/b": "prefix"}),
)
Source("ingress/pathtype_mixed")(
    1,
    "both types at two paths",
    SNIPPETS,
    marked("root", "/ app Exact"),
    marked("all", "/"),
    *marks({"/": "root", "/b": "all"}),
    marked("exact", "/a app Exact"),
    marked("prefix", "/a"),
    *marks({"/a": "exact", "/a/b": "prefix", "/ab": "all"}),
)
case = Source("ingress/pathtype_prefix")
case(1, "whole segments", ingress("/a"), *statuses({"/a": 200, "/ab": 404, "/a/b": 200, "/a/": 200}))
case(
    2,
    "an open end",
    ingress("/n/[0-9]+", use_regex=True),
    *statuses({"/n/7": 200, "/n/78": 200, "/n/789": 200, "/n/x": 404, "/n/7x": 200}),
)
case(3, "an anchor", ingress("/n/[0-9]+$", use_regex=True), *statuses({"/n/7": 200, "/n/x": 404, "/n/7x": 404}))
case(
    4,
    "a count",
    ingress("/n/[0-9]{3}$", use_regex=True),
    *statuses({"/n/78": 404, "/n/789": 200, "/n/7890": 404, "/n/789x": 404}),
)
case(
    5,
    "segments",
    ingress("/n/[0-9]+/m/[a-zA-Z]+$", use_regex=True),
    *statuses({"/n/7/m/x": 200, "/n/7/m/x7": 404, "/n/x/m/x": 404}),
)
BARE = ingress("@host").having(defaultBackend=APP)
case = Source("ingress/without_host")
case(1, "a rule for all hosts", ALONE, ingress("-/"), get("127.0.0.1/").gives(200))
case(2, "a default backend for one host", ALONE, BARE, OK, get("b.@host/").gives(404))
Source("servicebackend/service_nil_backend")(
    1,
    "a backend that is no Service",
    with_path("/", {"resource": {"apiGroup": "example.test", "kind": "Bucket", "name": "files"}}),
    ingress("b.@host/").named("good"),
    *statuses({"b.@host/": 200, "/": 404}),
)
Source("disableleaderelection/disable_leader")(
    1,
    "routing needs no leader",
    arguments("--disable-leader-election=true"),
    ingress("/a"),
    ingress("b.@host/b").named("second"),
    *statuses({"/a": 200, "/b": 404, "/c": 404, "b.@host/b": 200, "b.@host/a": 404, "b.@host/c": 404}),
)

Source("defaultbackend/with_hosts")(1, "with an annotation", ALONE, BARE.annotated(proxy_buffer_size="8k"), OK)
Source("defaultbackend/custom_default_backend")(
    1, "it gets unknown hosts", arguments("--default-backend-service=@ns/app"), Service("app"), get("127.0.0.1/").gives(200)
)
case = Source("defaultbackend/default_backend")
case(
    1,
    "404 without any Ingress",
    ALONE,
    *(
        ask(host + path, method=method, sni="").gives(404)
        for ask in (get, https)
        for host in ("127.0.0.1", "@host")
        for path in ("/", "/a")
        for method in ("GET", "POST")
    ),
)
case(2, "logged on request", config(enable_access_log_for_default_backend=True), get("/lost").gives(404, "log ~ /lost"))
case(
    3,
    "not otherwise",
    config(enable_access_log_for_default_backend=False),
    ingress(),
    get("b.@host/lost").gives(404),
    get("/found").gives("log ~ /found", "log !~ /lost"),
)

case = Source("settings/disable_catch_all")
case(
    3,
    "a catch-all is ignored",
    ALONE,
    arguments("--disable-catch-all=true"),
    ingress(),
    OK,
    ingress().having(rules=None, defaultBackend=APP),
    get().gives(404),
)
case(4, "rules are served", arguments("--disable-catch-all=true"), ingress(), OK)
Source("settings/namespace_selector")(
    1,
    "only labeled namespaces count",
    arguments("--watch-namespace-selector=edge=yes"),
    Data("Namespace", "@ns/", {"edge": "yes"}),
    ingress(),
    ingress("b.@host/").named("@ns-b/main"),
    OK,
    get("b.@host/").gives(404),
    Data("Namespace", "@ns-b/", {"edge": "yes"}),
    get("b.@host/").gives(200),
)


def classes(*expected: tuple[str, int]) -> list[Ingress | Ask]:
    """Makes an Ingress and a request for each class and status. A class with `@` is named by the annotation."""
    ingresses, asks = [], []
    for number, (name, status) in enumerate(expected):
        field, _, annotation = name.partition("@")
        made = ingress(f"h{number}.@host/").named(f"h{number}").having(ingressClassName=field)
        ingresses.append(made.annotated(**{"kubernetes.io/ingress.class": annotation}) if annotation else made)
        asks.append(get(f"h{number}.@host/").gives(status))
    return [*ingresses, *asks]


OURS, NONE = classes(("@nginx", 200), ("nginx", 200)), classes(("", 404), ("", 404))
case = Source("settings/ingress_class")
case(1, "another annotation", *classes(("@blue", 404), ("@nginx", 200)))
case(2, "another controller", *classes(("other", 404), ("nginx", 200)))
case(3, "annotation and field", *OURS)
case(4, "no class", *classes(("", 404), ("nginx", 200)))
case(5, "the class is removed", *OURS, *NONE)
case(6, "the class is added", *NONE, *OURS)
case(7, "annotation and field are swapped", *OURS, *classes(("nginx", 200), ("@nginx", 200)))
case(
    8,
    "other names",
    arguments("--ingress-class=blue", "--controller-class=example.test/other"),
    *classes(("", 404), ("@blue", 200), ("other", 200)),
)
case(9, "no class, on request", arguments("--watch-ingress-without-class"), *classes(("", 200), ("@blue", 404)))
case(
    10,
    "a class by its name",
    arguments("--ingress-class=other", "--ingress-class-by-name"),
    *classes(("other", 200), ("nginx", 200), ("@blue", 404)),
)
# Upstream takes away the permission to read IngressClasses. Here, the class does not exist.
case(11, "the annotation needs no IngressClass", arguments("--ingress-class=blue"), *classes(("@blue", 200)))
case(12, "the field needs one", arguments("--ingress-class=blue"), *classes(("unseen", 404)))

Source("operation/paths")(
    "repeated",
    "a repeated path behind one of another type still makes the host's paths expressions",
    ingress("/a", "/a app Exact"),
    get("/A").gives(404),
    ingress("/a app Exact", use_regex=True).named("newer"),
    get("/A").gives(200),
)
