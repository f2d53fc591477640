"""The annotations, snippets and keys of the ConfigMap that sets are made of. `NS` stands for the namespace of the Ingress."""

AUTH = "http://auth.NS.svc.cluster.local:8080/verify"
SIGN_IN = "https://sso.external.test/start"
INSIDE = "127.0.2.0/24"


def snippets(name, *texts):
    return [{name: text} for text in texts]


# An Ingress gets at most one entry of each group.
GROUPS = {
    "https": [
        {"ssl-redirect": "false"},
        {"force-ssl-redirect": "true"},
        {"force-ssl-redirect": "true", "preserve-trailing-slash": "true"},
        {"ssl-redirect": "true", "use-port-in-redirects": "true"},
    ],
    "redirect": [
        {"permanent-redirect": "https://new.test/there"},
        {"permanent-redirect": "https://new.test$request_uri", "permanent-redirect-code": "308"},
        {"temporal-redirect": "http://sale.test:8080/?from=old"},
        {"temporal-redirect": "https://sale.test/", "temporal-redirect-code": "307"},
        {"app-root": "/welcome"},
        {"from-to-www-redirect": "true"},
        {"server-alias": "alias.NS.test"},
    ],
    "addresses": [
        {"whitelist-source-range": INSIDE},
        {"allowlist-source-range": "127.0.2.1, 127.0.3.0/24"},
        {"denylist-source-range": "127.0.3.1/32"},
        {"whitelist-source-range": INSIDE, "denylist-source-range": "127.0.2.2"},
        {"whitelist-source-range": INSIDE, "satisfy": "any"},
    ],
    "basic": [
        {"auth-type": "basic", "auth-secret": "users", "auth-realm": "Staff only"},
        {"auth-type": "basic", "auth-secret": "NS/user-map", "auth-secret-type": "auth-map"},
    ],
    "external": [
        {"auth-url": AUTH},
        {"auth-url": AUTH, "auth-signin": SIGN_IN, "auth-response-headers": "X-User, X-Email"},
        {"auth-url": AUTH + "?group=staff", "auth-signin": "https://$host/oauth2/start?rd=$escaped_request_uri"},
        {"auth-url": AUTH, "auth-signin": SIGN_IN + "?app=shop", "auth-signin-redirect-param": "next"},
        {"auth-url": AUTH, "auth-method": "POST", "auth-always-set-cookie": "true", "auth-request-redirect": "/home"},
        {"auth-url": AUTH, "auth-proxy-set-headers": "NS/request-headers"},
        {"auth-url": AUTH, "auth-snippet": "proxy_set_header X-Forwarded-Method $request_method;"},
        {"auth-url": "https://sso.external.test/verify", "auth-response-headers": "X-User"},
        {"enable-global-auth": "false"},
    ],
    "size": [{"proxy-body-size": size} for size in ("1k", "0", "8m", "2048")],
    "cors": [
        {"enable-cors": "true"},
        {"enable-cors": "true", "cors-allow-origin": "https://app.test, https://*.shop.test", "cors-allow-credentials": "false"},
        {"enable-cors": "true", "cors-allow-methods": "GET, POST", "cors-allow-headers": "X-Token", "cors-max-age": "60"},
        {"enable-cors": "true", "cors-allow-origin": "https://app.test", "cors-expose-headers": "X-Total"},
    ],
    "errors": [
        {"custom-http-errors": "404,503", "default-backend": "errors"},
        {"custom-http-errors": "401,403,413,500", "default-backend": "errors"},
        {"custom-http-errors": "503"},
        {"custom-http-errors": "403,404", "default-backend": "errors", "disable-proxy-intercept-errors": "true"},
        {"default-backend": "errors"},
    ],
    "rewriting": [
        {"upstream-vhost": "inner.test"},
        {"upstream-vhost": "$host"},
        {"x-forwarded-prefix": "/outer"},
        {"custom-headers": "NS/response-headers"},
        {"proxy-cookie-domain": "inner.test outer.test", "proxy-cookie-path": "/app /"},
        {"proxy-redirect-from": "http://inner.test/app/", "proxy-redirect-to": "https://outer.test/"},
    ],
    "mirror": [
        {"mirror-target": "http://mirror.NS.svc.cluster.local:8080$request_uri"},
        {"mirror-target": "https://shadow.external.test$request_uri", "mirror-host": "copy.test", "mirror-request-body": "off"},
    ],
    "snippet": snippets(
        "configuration-snippet",
        'more_set_headers "X-Frame-Options: DENY";\nmore_set_headers "X-Asked: $host" "Cache-Control: no-store";',
        'more_clear_headers "X-Powered-By";',
        'more_set_headers -s "404 503" "X-Trouble: yes";',
        "add_header Cache-Control public;\nadd_header X-Always 'a b' always;",
        "proxy_set_header X-Tenant acme;\nproxy_set_header X-Uri $request_uri;",
        'proxy_set_header Accept "";',
        "return 403;",
        "return 301 https://new.test$request_uri;",
        "rewrite ^/api/(.*)$ /v2/$1 break;",
        "rewrite ^/shop$ /shop/ permanent;",
        f"allow {INSIDE};\ndeny all;",
        "deny 127.0.2.2;",
        "if ($http_x_login) { return 403; }",
    ),
    "server-snippet": snippets(
        "server-snippet",
        "location /private { deny all; }",
        "location ~* ^/api/v1/users { deny all; return 403; }",
        'location = /robots.txt { return 200 "User-agent: *"; }',
        "location ^~ /private/ { return 404; }",
        "add_header X-Server yes;",
        f"allow {INSIDE};\ndeny all;",
        "rewrite ^/shop/(.*)$ https://shop.test/$1 redirect;",
    ),
}
# Annotations for paths that are expressions. The last one leaves it to other Ingresses whether they are.
OF_EXPRESSIONS = [
    {"use-regex": "true"},
    *(
        {"rewrite-target": target}
        for target in ("/", "/$1", "/$2", "/api", "/shop/$1", "/v2/$2", "/$2/$1", "https://new.test/$1")
    ),
    {"rewrite-target": "/$2", "use-regex": "true", "x-forwarded-prefix": "/api"},
    {},
]
CANARIES = [
    {"canary-by-header": "X-Canary"},
    {"canary-by-header": "X-Canary", "canary-by-header-value": "beta"},
    {"canary-by-header": "X-Canary", "canary-by-header-pattern": "^b.t"},
    {"canary-by-cookie": "canary", "canary-weight": "100"},
    {"canary-by-header": "X-Canary", "canary-weight": "200", "canary-weight-total": "200"},
]
SETTINGS = [
    {"hsts": "false"},
    {"hsts-max-age": "600", "hsts-include-subdomains": "false", "hsts-preload": "true"},
    {"proxy-body-size": "2k"},
    {"ssl-redirect": "false"},
    {"force-ssl-redirect": "true", "http-redirect-code": "301"},
    {"whitelist-source-range": "127.0.2.0/23"},
    {"denylist-source-range": "127.0.2.2"},
    {"block-cidrs": "127.0.4.0/24"},
    {"global-auth-url": AUTH.replace("NS", "edge"), "global-auth-signin": SIGN_IN, "global-auth-response-headers": "X-User"},
    {"no-auth-locations": "/shop", "no-tls-redirect-locations": "/api"},
    {"add-headers": "edge/global-headers", "hide-headers": "X-Powered-By"},
    {"proxy-set-headers": "edge/request-headers", "proxy-add-original-uri-header": "true"},
    {"custom-http-errors": "404,503"},
    {"use-forwarded-headers": "true", "proxy-real-ip-cidr": "127.0.4.0/24"},
    {"use-forwarded-headers": "true", "compute-full-forwarded-for": "true"},
]
# What every controller of the test has.
BASE_SETTINGS = {
    "allow-snippet-annotations": "true",
    "annotations-risk-level": "Critical",
    "global-allowed-response-headers": "X-Team,Cache-Control",
}
