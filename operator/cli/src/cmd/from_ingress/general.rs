//! The differences from ingress-nginx that apply to all Ingresses. No edit of the input removes them, so they count neither for
//! the summary nor for the exit code.

use postern_convert::Verdict;
use serde::Serialize;

use crate::views::conversion;

/// The subject of a difference from ingress-nginx that applies to all Ingresses, and its description.
type Difference = (&'static str, &'static str);

/// The difference for routes that attach to a Gateway that the user already has. `from-ingress` does not write nginx's default
/// retries for them, since those would override the retries in the Gateway's policies.
pub(super) const OF_EXISTING_GATEWAY: Difference = (
    "default retries",
    "routes inherit `retry` from the Gateway: for nginx's three tries, set it in a TrafficPolicy there",
);

/// The differences from ingress-nginx that remain even with `--ingress-drop-in`. The tests that compare Postern with nginx accept
/// a difference that affects all Ingresses only if its subject is in this list.
pub(super) const OF_DROP_IN: &[Difference] = &[
    (
        "added headers",
        "413, custom error pages, the redirects to a sign-in page and to a final slash, and responses of a `server-snippet` get \
         the same added headers as the other responses of their path",
    ),
    (
        "authorization services",
        "they get fewer forwarding headers and no client's copy of `auth-response-headers`, and are asked twice about a path \
         with `//`",
    ),
    (
        "backends with TLS",
        "they get a server name (SNI), which is `NAME.NAMESPACE.svc` for a Service, where nginx sends none",
    ),
    (
        "canaries",
        "a canary gets its share while the main Service has no ready pod, where nginx responds with 503",
    ),
    (
        "certificates",
        "a host gets the certificate that any of its Ingresses names, even if an older one relies on the default",
    ),
    (
        "cookies",
        "session cookies have other values, and those of a login come with `Cache-Control: private` and are rewritten like a \
         backend's",
    ),
    ("empty bodies", "a POST, PUT or PATCH without a body gets `Content-Length: 0`"),
    (
        "encoded slashes",
        "`%2F` is no slash in matches and rewrites, and gets 400 or 404 where that chooses another path",
    ),
    (
        "error pages",
        "the proxy's own pages can have other bodies, a client that is denied for the whole host gets a custom page, and the \
         Service with the pages is told the Ingress for 413 too",
    ),
    (
        "header names",
        "those that the proxy sets can have another case, and `Proxy-*` credentials and hop-by-hop headers are not passed on",
    ),
    (
        "idle streams",
        "without `proxy-read-timeout` or `proxy-send-timeout`, WebSockets and gRPC calls may be idle for an hour instead of 60 s",
    ),
    ("mirrors", "a path that no Ingress has is not mirrored for the first Ingress of its host"),
    (
        "order of checks",
        "guards and redirects precede the checks of size and pods, so a client may get 401 or 308 instead of 413 or 503",
    ),
    ("password prompts", "they name the charset, and the realm `Restricted` if the Ingress has none"),
    (
        "paths",
        "dot segments and needless escapes are normalized before backends and redirects see them, and a backslash gets 400",
    ),
    (
        "redirects",
        "they can leave out the ports 80 and 443, and `from-to-www-redirect` names the client's port instead of a proxy's",
    ),
    ("retries", "a request is not retried after 64 KiB of a body that was not buffered"),
    (
        "schemes behind a proxy",
        "`$scheme`, `X-Original-URL` and redirects to a path have the client's scheme instead of the proxy's",
    ),
    ("sub_filter", "it leaves ranges and the proxy's own responses as they are"),
    (
        "unknown hosts",
        "they can lack HSTS and the ConfigMap's headers, body limit and error pages, and get 404 even for a blocked client",
    ),
    (
        "untrusted peers",
        "with `use-forwarded-headers`, only peers in `proxy-real-ip-cidr` can name the scheme, the host, the port and earlier \
         addresses in `X-Forwarded-For`",
    ),
    (
        "X-Accel-Redirect",
        "it is followed only to a path of the same Ingress, without the request's body, and otherwise the client gets 502",
    ),
];

/// The differences for Ingresses that are served directly, without `--ingress-drop-in`. Only those that can break a whole
/// application are reported; the manual lists the rest.
pub(super) const OF_SERVED: &[Difference] = &[INTERNAL_REDIRECTS];

/// The differences that can break a whole application, for Ingresses that are converted to routes.
pub(super) const OF_ROUTES: &[Difference] = &[
    (
        "server names",
        "HTTPS needs the request's host as its server name (SNI), which some load balancers that encrypt again do not send",
    ),
    INTERNAL_REDIRECTS,
];

const INTERNAL_REDIRECTS: Difference =
    ("X-Accel-Redirect", "it is not followed: the client gets the response that had it");

/// A difference from ingress-nginx in the JSON output.
#[derive(Serialize)]
pub(super) struct Entry {
    subject: &'static str,
    verdict: &'static str,
    message: &'static str,
}

/// Returns the differences as entries of the JSON output.
pub(super) fn entries(differences: &[Difference]) -> Vec<Entry> {
    differences.iter().map(|&(subject, message)| Entry { subject, verdict: "changed", message }).collect()
}

/// Returns a line of the report for each difference.
pub(super) fn lines(differences: &[Difference]) -> impl Iterator<Item = String> {
    differences
        .iter()
        .map(|&(subject, what)| conversion::line(&"all Ingresses", subject, &Verdict::Changed(what.into())))
}

/// Sums up the differences that apply to all Ingresses in one line. Listed in full in the report of `--controller`, they would
/// bury the findings that are specific to the user's installation.
pub(super) fn overview(differences: &[Difference]) -> String {
    let what = "X-Accel-Redirect is followed only within an Ingress, among others: `-o json` describes them under `ingresses.general`";
    let subject = format!("{} differences", differences.len());
    conversion::line(&"all Ingresses", &subject, &Verdict::Changed(what.into()))
}
