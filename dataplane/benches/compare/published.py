"""The scenarios as the manual names them, and those that the compiler's profile is not trained on."""

TITLES = {
    "h1": "HTTP/1.1",
    "h1+tls": "HTTP/1.1 over TLS",
    "h2+tls": "HTTP/2 over TLS",
    "6000/s": "HTTP/1.1 at 6,000 requests/s",
    "connect": "new connection",
    "handshake": "TLS handshake, ECDSA P-256",
    "rsa": "TLS handshake, RSA 2048",
    "mlkem": "TLS handshake, X25519MLKEM768",
    "resumed": "resumed TLS handshake",
    "1 MiB": "1 MiB response",
    "1 MiB+tls": "1 MiB response over TLS",
    "upload": "64 KiB upload",
    "grpc": "gRPC call",
    "websocket": "WebSocket message",
    "browser": "browser, 1,000 routes, HTTP/2",
    "browser-h1": "browser, 1,000 routes, HTTP/1.1",
    "trusted": "behind a trusted proxy",
    "login": "login service, rate limit and gzip",
}
# At least a third of each plan that charts/release/train runs. Train again after a change, or the marks are wrong.
HELD_OUT = {
    *("h2+tls", "6000/s", "rsa", "1 MiB+tls", "browser-h1", "trusted"),
    *("TCP 16 KiB", "TLS 1 KiB", "TLS 1 MiB"),
    "h3 handshake",
    *("hit 100 KiB", "hit 1 KiB+tls"),
}
MARK = "†"
FOOTNOTE = f"{MARK} Left out of the training of Postern's compiler profile."


def title(scenario: str) -> str:
    """The name of a scenario in a table or chart, with the mark if it is held out."""
    return TITLES.get(scenario, scenario) + f" {MARK}" * (scenario in HELD_OUT)
