"""The scenarios in which Postern differs from ingress-nginx, each with a text of the verdict that has to announce it."""

KNOWN = {
    "annotations/connection 1": "connection-proxy-header",
    "operation/backends version": "proxy-http-version",
    # In nginx, the directive without a semicolon swallows `proxy_pass`, so no pod gives the expected 200.
    "settings/proxy_host 1": "does not end with `;`",
    "settings/proxy_host 2": "does not end with `;`",
    "annotations/fastcgi 4": "backend-protocol",
    **{f"annotations/modsecurity/modsecurity {number}": "modsecurity" for number in range(7, 13)},
    "annotations/streamsnippet 1": "stream-snippet",
    "annotations/streamsnippet 2": "stream-snippet",
    "settings/stream_snippet 1": "stream-snippet",
    "settings/ocsp/ocsp 1": "enable-ocsp",
}
