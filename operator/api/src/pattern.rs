//! The regular expressions that the CRDs use to validate fields, each with a description for people.

use std::sync::OnceLock;

use regex_automata::meta::Regex;

/// A regular expression as a CRD or Kubernetes writes it. Without anchors, it may match anywhere in a value.
pub struct Pattern {
    /// The expression.
    pub text: &'static str,
    /// A description that follows "must be".
    pub description: &'static str,
    compiled: OnceLock<Regex>,
}

impl Pattern {
    pub(crate) const fn new(text: &'static str, description: &'static str) -> Self {
        Self { text, description, compiled: OnceLock::new() }
    }

    /// Returns the pattern with this text.
    pub(crate) fn find(text: &str) -> Option<&'static Self> {
        ALL.iter().copied().find(|pattern| pattern.text == text)
    }

    /// Returns whether the expression matches a text.
    pub fn is_match(&self, text: &str) -> bool {
        self.compiled
            .get_or_init(|| Regex::new(self.text).expect("the patterns of the API compile: tested"))
            .is_match(text)
    }
}

macro_rules! patterns {
    ($($(#[$doc:meta])* $name:ident = $text:literal, $description:literal;)+) => {
        $($(#[$doc])* pub(crate) static $name: Pattern = Pattern::new($text, $description);)+

        /// All patterns.
        pub static ALL: &[&Pattern] = &[$(&$name),+];
    };
}

patterns! {
    DNS_LABEL = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$",
        "lower-case letters, digits and '-', with a letter or digit at both ends";
    DNS_SUBDOMAIN = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$",
        "lower-case letters, digits, '-' and '.', with a letter or digit at both ends of each part";
    /// The name of a Service.
    DNS_1035_LABEL = r"^[a-z]([-a-z0-9]*[a-z0-9])?$",
        "lower-case letters, digits and '-', with a letter first and a letter or digit last";
    /// The name of a ClusterTrustBundle. If the bundle has a signer, it begins with the signer's name, with colons for slashes.
    TRUST_BUNDLE_NAME = r"^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*:){2})?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$",
        "a name such as corporate, or example.com:signer:corporate for a signer";
    GROUP = r"^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$",
        "an API group such as gateway.networking.k8s.io, or empty for the core group";
    KIND = r"^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$", "a kind such as Service";
    CONTROLLER = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\/[A-Za-z0-9\/\-._~%!$&'()*+,;=:]+$",
        "a domain and a path, such as example.com/gateway-controller";
    HOSTNAME = r"^(\*\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$",
        "a lower-case host name without a port, such as shop.example or *.shop.example";
    HEADER_NAME = r"^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$", "a header name: letters, digits and !#$%&'*+-.^_`|~";
    COOKIE_PATTERN = r"^[!-)+-:<>-~]+\*?$", "the name of a cookie, or its beginning followed by *";
    HEADER_VALUE = r"^[!-~]+([\t ]?[!-~]+)*$", "printable ASCII characters, with single spaces or tabs between them";
    TELEMETRY_NAME = r"^[a-zA-Z0-9_.:/-]+$", "letters, digits and _.:/-";
    SPAN_NAME = r"^[a-zA-Z0-9_.:/-]+( [a-zA-Z0-9_.:/-]+)*$", "words of letters, digits and _.:/-";
    ATTRIBUTE_KEY = r"^[a-z0-9_.-]+$", "an OpenTelemetry attribute name, such as http.request.method";
    ROUTE_NAME = r"^(GRPC|HTTP|TCP|TLS|UDP)Route/[-a-z0-9]+/[^/]+$", "kind, namespace and name, such as HTTPRoute/cafe/menu";
    LOGGED_HEADER = r"^[-_.a-z0-9]+$", "the name of a header in lower case, such as x-request-id";
    STATUS = r"^([1-5](xx|[0-9]{2})|0)$", "a status such as 404, a class such as 5xx, or 0";
    DURATION = r"^([0-9]{1,5}(h|m|s|ms)){1,4}$", "a duration such as 10s, 500ms or 1h30m";
    PATH = r"^(?:[-A-Za-z0-9/._~!$&'()*+,;=:@]|[%][0-9a-fA-F]{2})+$",
        "characters that are valid in a URL path; percent-encode all others (%XX)";
    /// A prefix of normalized paths, which have no empty segments, no dot segments and no needless percent-encoding.
    PATH_PREFIX = r"^/$|^(/\.*[-A-Za-z0-9_~:@][-A-Za-z0-9._~:@]*)+/?$",
        "a path such as /v1, of letters, digits and -._~:@, without an empty segment, `.` or `..`";
    PROTOCOL = r"^[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?$|[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\/[A-Za-z0-9]+$",
        "HTTP, HTTPS, TLS, TCP, UDP, or a name with a domain such as example.com/quic";
    ADDRESS_TYPE = r"^Hostname|IPAddress|NamedAddress|[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\/[A-Za-z0-9\/\-._~%!$&'()*+,;=:]+$",
        "IPAddress, Hostname, NamedAddress, or a name with a domain such as example.com/pool";
    ORIGIN = r"(^\*$)|(^(http(s)?):\/\/(((\*\.)?([a-zA-Z0-9\-]+\.)*[a-zA-Z0-9-]+|\*)(:([0-9]{1,5}))?)$)",
        "* or an origin such as https://shop.example, https://*.shop.example or http://*:8080";
    LABEL_VALUE = r"^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$",
        "letters, digits, '-', '_' and '.', with a letter or digit at both ends, or empty";
    /// The keys that `infrastructure.labels` and `.annotations` allow.
    LABEL_KEY = r"^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$",
        "a name of at most 63 letters, digits, '-', '_' and '.', with an optional domain and '/' in front";
    AMOUNT = r"^([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?$",
        "an amount such as 2, 500m or 256Mi";
    PERCENTAGE = r"^(100|[1-9]?[0-9])%$", "a percentage such as 25%, or a number without quotes";
    /// A field of PosternParameters.
    FIELD = r"^[A-Za-z]+(\.[A-Za-z]+)*$", "a field such as replicas or service.type";
    IP_ADDRESS = r"^[0-9A-Fa-f:.]+$", "an IP address such as 203.0.113.7";
    NETWORK = r"^[0-9A-Fa-f:.]+/[0-9]{1,3}$", "a network such as 10.0.0.0/8";
    GRPC_SERVICE = r"^(?i)\.?[a-z_][a-z_0-9]*(\.[a-z_][a-z_0-9]*)*$", "a gRPC service such as package.Service";
    GRPC_METHOD = r"^[A-Za-z_][A-Za-z_0-9]*$", "a gRPC method";
    URI = r"^(([^:/?#]+):)(//([^/?#]*))([^?#]*)(\?([^#]*))?(#(.*))?",
        "a URI such as spiffe://cluster.example/ns/shop/sa/cart";
    WELL_KNOWN_AUTHORITIES = r"^(System|([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]))$",
        "System, or a name with a domain such as example.com/authorities";
    /// A size in bytes. Unlike `AMOUNT`, it has no `m`: nginx users write `10m` for megabytes, but Kubernetes reads thousandths.
    SIZE = r"^[0-9]{1,15}(\.[0-9]{1,9})?([KMGTP]i|[kMGTP])?$", "a size in bytes such as 512Ki, 10Mi or 1G";
    SHARE = r"^(100|[0-9]{1,2})%$", "a percentage such as 30%";
    STATUS_RANGE = r"^[1-5][0-9]{2}(-[1-5][0-9]{2})?$", "a status code such as 200, or a range such as 200-399";
    ERROR_STATUS_RANGE = r"^[45][0-9]{2}(-[45][0-9]{2})?$",
        "a status code such as 404, or a range such as 500-599, within 400 to 599";
    MEDIA_TYPE = r"^[-+.!#$&^_A-Za-z0-9]+/[-+.!#$&^_A-Za-z0-9]+( *;[ -~]*)?$",
        "a media type such as application/json or text/html; charset=utf-8";
    MEDIA_RANGE = r"^(\*/\*|[-+.!#$&^_A-Za-z0-9]+/(\*|(\*\+)?[-+.!#$&^_A-Za-z0-9]+))$",
        "a media type such as application/json, text/* or application/*+json";
    /// A key of a ConfigMap or a Secret.
    DATA_KEY = r"^[-._a-zA-Z0-9]+$", "letters, digits, '-', '_' and '.'";
    /// Text that becomes a part of a header.
    HEADER_TEXT = r"^[\t -~]*$", "printable ASCII characters, spaces and tabs";
    REQUEST_TARGET = r"^/[!-~]*$", "a path that begins with '/', without spaces; percent-encode other characters (%XX)";
    LOCATION = r"^(/|[A-Za-z][-+.A-Za-z0-9]*://)[!-~]*$",
        "an absolute URL or a path that begins with '/', without spaces; percent-encode other characters (%XX)";
    SIGN_IN_URL = r"^(/|%\{|[A-Za-z][-+.A-Za-z0-9]*://)[!-~]*$",
        "an absolute URL or a path that begins with '/', without spaces; percent-encode other characters (%XX)";
    AUTHORITY = r"^[-._:\[\]A-Za-z0-9]+$", "a host with an optional port, such as shop.example or shop.example:8080";
    FINGERPRINT = r"^([0-9A-Fa-f]{64}|[0-9A-Fa-f]{2}(:[0-9A-Fa-f]{2}){31})$",
        "a SHA-256 fingerprint: 64 hexadecimal digits, with or without colons";
    REQUEST_ATTRIBUTE = r"^((client|server)\.(address|port)|url\.(scheme|domain|path|query|target)|listener\.scheme|tls\.client\.(subject|issuer|certificate|verify)|http\.request\.method|(url\.query|http\.request\.(header|cookie))\.[!-%'-:<>-~]+)$",
        "client.address, client.port, server.address, server.port, url.scheme, url.path, url.query, url.target, url.query.NAME, \
         http.request.method, http.request.header.NAME or http.request.cookie.NAME";
    /// A prefixed path in `routability`; its domain is checked separately.
    PREFIXED = r"^.*/.+$", "a domain and a path";
}
