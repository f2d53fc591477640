//! The CEL rules of the CRDs. Each has a counterpart for files in `manifest/schema/own/rules.rs`.
//!
//! The API server refuses a CRD if the estimated cost of one rule, multiplied by the sizes of the lists around it, exceeds ten
//! million. Rules therefore read only lists and strings that have a maximum size, and no value that may be a number or a string.

use serde::Serialize;

/// An entry of `x-kubernetes-validations`.
#[derive(Serialize)]
pub(crate) struct CelRule {
    pub rule: &'static str,
    pub message: &'static str,
}

macro_rules! rules {
    ($($(#[$doc:meta])* $name:ident = $rule:expr, $message:literal;)+) => {
        $($(#[$doc])* pub(crate) const $name: CelRule = CelRule { rule: $rule, message: $message };)+
    };
}

/// Makes a rule on the spec of a policy that holds by itself unless the policy targets a GatewayClass.
macro_rules! of_class {
    ($($rule:literal),+) => {
        concat!("!has(self.targetRefs) || !self.targetRefs.exists(t, t.kind == 'GatewayClass') || ", $($rule),+)
    };
}

/// Makes a rule that a list has no mistyped IPv4 network. The API server's limits on cost leave no room for IPv6 or long lists.
macro_rules! networks_of_class {
    ($is_absent:literal, $list:literal) => {
        of_class!(
            $is_absent,
            " || size(",
            $list,
            ") > 5000 || ",
            $list,
            ".all(n, n.matches(':|^((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])([.]|$|/([12]?[0-9]|3[0-2])$)){4}$'))"
        )
    };
}

rules! {
    HAS_TARGET = "(has(self.targetRefs) && size(self.targetRefs) > 0) || (has(self.targetSelectors) && size(self.targetSelectors) > 0)",
        "a policy must have at least one entry in targetRefs or targetSelectors";
    TRAFFIC_TARGETS = "self.all(t, t.kind in ['Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute'] && \
        (!has(t.group) || t.group == 'gateway.networking.k8s.io'))",
        "a target must be a Gateway, ListenerSet, HTTPRoute or GRPCRoute of the group gateway.networking.k8s.io";
    TRAFFIC_TARGET_REFS = "self.all(t, t.kind in ['GatewayClass', 'Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute'] && \
        t.group == 'gateway.networking.k8s.io')",
        "a target must be a GatewayClass, Gateway, ListenerSet, HTTPRoute or GRPCRoute of the group gateway.networking.k8s.io";
    ONLY_CLASSES = of_class!("(size(self.targetRefs) <= 16 && (!has(self.targetSelectors) || size(self.targetSelectors) == 0) && \
        self.targetRefs.all(t, t.kind == 'GatewayClass' && !has(t.sectionName)))"),
        "a policy for a GatewayClass can target only GatewayClasses, at most 16, and without sectionName";
    EXEMPTION_OF_CLASS = "!has(self.exemptNamespaces) || (self.kind == 'GatewayClass' && size(self.exemptNamespaces.matchLabels) > 0)",
        "exemptNamespaces needs the kind GatewayClass and at least one label";
    BACKEND_TARGETS = "self.all(t, (t.kind == 'Service' && (!has(t.group) || t.group == '')) || \
        (t.kind == 'ServiceImport' && (!has(t.group) || t.group == 'multicluster.x-k8s.io')) || \
        (t.kind == 'XBackend' && (!has(t.group) || t.group == 'gateway.networking.x-k8s.io')) || \
        (t.kind == 'InferencePool' && (!has(t.group) || t.group == 'inference.networking.k8s.io')))",
        "a target must be a Service of the empty group, a ServiceImport of multicluster.x-k8s.io, an XBackend of \
         gateway.networking.x-k8s.io or an InferencePool of inference.networking.k8s.io";
    LABEL_VALUES = "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)",
        "values must be set if operator is In or NotIn, and only then";
    TRAFFIC_ENFORCE = "!has(self.enforce) || self.enforce.all(f, (f == 'timeouts' && has(self.timeouts)) || \
        (f == 'balancing' && has(self.balancing)) || \
        (f == 'retry' && has(self.retry)) || (f == 'requestBody' && has(self.requestBody)) || \
        (f == 'requestBuffer' && has(self.requestBuffer)) || (f == 'compression' && has(self.compression)) || \
        (f == 'responseHeaders' && has(self.responseHeaders)) || (f == 'errorResponses' && has(self.errorResponses)) || \
        (f == 'useClientProtocol' && has(self.useClientProtocol)) || (f == 'cache' && has(self.cache)) || \
        (f == 'modelRouting' && has(self.modelRouting)))",
        "enforce can only name settings that this policy sets";
    MODELS_OF_LISTENERS = "!has(self.modelRouting) || \
        !((has(self.targetRefs) && self.targetRefs.exists(t, t.kind in ['HTTPRoute', 'GRPCRoute'])) || \
        (has(self.targetSelectors) && self.targetSelectors.exists(t, t.kind in ['HTTPRoute', 'GRPCRoute'])))",
        "modelRouting applies before a route is selected: target a GatewayClass, a Gateway or a ListenerSet";
    BACKEND_ENFORCE = "!has(self.enforce) || self.enforce.all(f, (f == 'loadBalancing' && has(self.loadBalancing)) || \
        (f == 'health' && has(self.health)) || (f == 'limits' && has(self.limits)) || \
        (f == 'connection' && has(self.connection)) || (f == 'tls' && has(self.tls)) || \
        (f == 'protocol' && has(self.protocol)) || (f == 'fallback' && has(self.fallback)))",
        "enforce can only name settings that this policy sets";

    ACCESS_TARGETS = "self.all(t, t.kind in ['Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute', 'TCPRoute', 'TLSRoute', 'UDPRoute'] && \
        (!has(t.group) || t.group == 'gateway.networking.k8s.io'))",
        "a target must be a Gateway, ListenerSet, HTTPRoute, GRPCRoute, TCPRoute, TLSRoute or UDPRoute of the group \
         gateway.networking.k8s.io";
    ACCESS_TARGET_REFS = "self.all(t, t.kind in ['GatewayClass', 'Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute', 'TCPRoute', \
        'TLSRoute', 'UDPRoute'] && t.group == 'gateway.networking.k8s.io')",
        "a target must be a GatewayClass, Gateway, ListenerSet, HTTPRoute, GRPCRoute, TCPRoute, TLSRoute or UDPRoute of the group \
         gateway.networking.k8s.io";
    CHECK_OF_CLASS = of_class!("has(self.addresses) || has(self.csrf) || has(self.authentication) || has(self.authorization) || \
        has(self.external)"),
        "a policy for a GatewayClass must have addresses, csrf, authentication, authorization or external";
    CLASS_IS_FINAL = of_class!("!has(self.replaceable) || !self.replaceable"),
        "a policy for a GatewayClass cannot be replaceable: use exemptNamespaces";
    SESSIONS_OF_CLASS = of_class!("!has(self.authentication) || self.authentication.anyOf.all(m, !has(m.oidc) || \
        !has(m.oidc.session) || !(has(m.oidc.session.cookieDomain) || has(m.oidc.session.secretRef)))"),
        "a login for a GatewayClass cannot have session.cookieDomain or session.secretRef, with which one team could use the \
         sessions of another";
    ISSUER_OF_CLASS = of_class!("!has(self.authentication) || self.authentication.anyOf.all(m, !has(m.clientCertificate) || \
        has(m.clientCertificate.secretRef))"),
        "clientCertificate needs secretRef in a policy for a GatewayClass, or each team could choose the CA";
    CHECKS_DESPITE_OUTAGE = of_class!("!has(self.external) || !has(self.external.onFailure) || self.external.onFailure != 'Allow'"),
        "external.onFailure cannot be Allow in a policy for a GatewayClass, since each team can cut its pods off from the service";
    COUNTS_DESPITE_OUTAGE = of_class!("!has(self.service) || !has(self.service.onFailure) || self.service.onFailure != 'Allow'"),
        "service.onFailure cannot be Allow in a policy for a GatewayClass, since each team can cut its pods off from the service";
    ALLOWED_OF_CLASS = networks_of_class!("!has(self.addresses) || !has(self.addresses.allow)", "self.addresses.allow"),
        "addresses.allow must have networks such as 10.0.0.0/8, or single addresses";
    DENIED_OF_CLASS = networks_of_class!("!has(self.addresses) || !has(self.addresses.deny)", "self.addresses.deny"),
        "addresses.deny must have networks such as 10.0.0.0/8, or single addresses";
    TRUSTED_OF_CLASS = networks_of_class!("!has(self.trustedAddresses)", "self.trustedAddresses"),
        "trustedAddresses must have networks such as 10.0.0.0/8, or single addresses";
    ONLY_ADDRESSES = "!(has(self.csrf) || has(self.authentication) || has(self.authorization) || has(self.external)) || \
        !((has(self.targetRefs) && self.targetRefs.exists(t, t.kind in ['TCPRoute', 'TLSRoute', 'UDPRoute'])) || \
        (has(self.targetSelectors) && self.targetSelectors.exists(t, t.kind in ['TCPRoute', 'TLSRoute', 'UDPRoute'])))",
        "addresses is the only check that a policy for a TCPRoute, TLSRoute or UDPRoute can have";
    HAS_CONDITION = "has(self.path) || has(self.method) || (has(self.headers) && size(self.headers) > 0) || \
        (has(self.queryParams) && size(self.queryParams) > 0)",
        "at least one of path, method, headers and queryParams must be set";
    EXEMPTION_HAS_CONDITION = "has(self.hostnames) || has(self.path) || has(self.method) || \
        (has(self.headers) && size(self.headers) > 0) || (has(self.queryParams) && size(self.queryParams) > 0)",
        "at least one of path, method, headers and queryParams must be set, or hostnames";
    ONE_CLIENT_ID = "has(self.clientID) != has(self.clientIDRef)", "exactly one of clientID and clientIDRef must be set";
    ONE_CALLBACK = "!(has(self.callbackURL) && has(self.paths) && has(self.paths.callback))",
        "callbackURL cannot be set together with paths.callback";
    DOMAIN_OF_CALLBACK = "!has(self.callbackURL) || (has(self.session) && has(self.session.cookieDomain))",
        "callbackURL needs session.cookieDomain";
    FRESH_TOKEN = "!(has(self.forward) && self.forward != 'None' && has(self.session) && has(self.session.refresh) && \
        !self.session.refresh)",
        "a token cannot be forwarded if session.refresh is false";
    ONE_METHOD = "(has(self.basic) ? 1 : 0) + (has(self.apiKey) ? 1 : 0) + (has(self.clientCertificate) ? 1 : 0) + \
        (has(self.jwt) ? 1 : 0) + (has(self.oidc) ? 1 : 0) == 1",
        "exactly one of basic, apiKey, clientCertificate, jwt and oidc must be set";
    ONE_KEY_SET = "has(self.url) != has(self.secretRef)", "exactly one of url and secretRef must be set";
    ONE_WAY_TO_PROVIDER = "!(has(self.backendRef) && has(self.caCertificateRef))",
        "caCertificateRef cannot be set together with backendRef: give the backend a BackendTLSPolicy";
    ONE_LOCATION = "has(self.header) != has(self.cookie)", "exactly one of header and cookie must be set";
    PREFIX_OF_HEADER = "!(has(self.prefix) && has(self.cookie))", "prefix cannot be set together with cookie";
    ONE_PROTOCOL = "(has(self.forwardAuth) ? 1 : 0) + (has(self.http) ? 1 : 0) + (has(self.grpc) ? 1 : 0) == 1",
        "exactly one of forwardAuth, http and grpc must be set";
    BODY_OF_FORWARD_AUTH = "!(has(self.forwardBody) && has(self.forwardAuth))",
        "forwardBody cannot be set together with forwardAuth";
    ONE_CACHE = "!(has(self.cache) && has(self.forwardAuth) && has(self.forwardAuth.authRequest))",
        "cache cannot be set together with forwardAuth.authRequest, which has its own cache";
    SHORT_ADMISSION = "duration(self.ttl) <= duration('1h')", "ttl cannot be longer than 1h";
    TRUST_SKIPS_A_CHECK = "!has(self.trustedAddresses) || size(self.trustedAddresses) == 0 || has(self.authentication) || \
        has(self.external)",
        "trustedAddresses needs authentication or external: to admit only some networks, use addresses.allow";
    KEY_OF_FILE = "!(has(self.key) && has(self.entryPerUser) && self.entryPerUser)",
        "key cannot be set if entryPerUser is true";
    COMPLETE_SIGN_IN = "!(has(self.authRequest) && has(self.signIn) && has(self.signIn.redirectParameter))",
        "signIn.redirectParameter cannot be set together with authRequest: write the parameter into signIn.url";

    UNIQUE_LIMITS = "self.all(a, self.exists_one(b, a.name == b.name))", "the names of the limits must be unique";
    ONE_QUOTA = "has(self.requests) != has(self.concurrent)", "exactly one of requests and concurrent must be set";
    PERIOD_OF_REQUESTS = "has(self.requests) == has(self.per)", "per must be set if requests is set, and only then";
    BURST_OF_REQUESTS = "!has(self.burst) || has(self.requests)", "burst can only be set together with requests";

    /// The CEL rule that `backendRequest` is at most `request`, as in an HTTPRoute's `timeouts`.
    BACKEND_REQUEST_FITS = "!(has(self.request) && has(self.backendRequest) && duration(self.request) != duration('0s') && \
        duration(self.backendRequest) > duration(self.request))",
        "backendRequest timeout cannot be longer than request timeout";
    ONE_REPLACEMENT = "(has(self.bodies) && size(self.bodies) > 0 ? 1 : 0) + (has(self.backendRef) ? 1 : 0) + \
        (has(self.redirect) ? 1 : 0) == 1",
        "exactly one of bodies, backendRef and redirect must be set";
    STATUS_OF_REDIRECT = "!(has(self.redirect) && has(self.statusCode))",
        "statusCode cannot be set together with redirect: use redirect.statusCode";
    STATUS_OF_SERVICE = "!(has(self.statusCode) && has(self.backendRef) && has(self.backendRef.useStatus) && self.backendRef.useStatus)",
        "statusCode cannot be set together with backendRef.useStatus";
    ONE_VALUE = "has(self.from) != has(self.value)", "exactly one of from and value must be set";
    STATUSES_OF_RESPONSES = "self.all(h, !has(h.statuses))", "statuses can only be set for response headers";
    ONE_SOURCE = "has(self.text) != has(self.configMapRef)", "exactly one of text and configMapRef must be set";
    /// Limits a body in bytes, since `maxLength` counts characters. This is the most expensive rule: it costs 26,215 for each of
    /// the 256 bodies of a TrafficPolicy.
    BODY_SIZE = "size(bytes(self)) <= 65536", "text must have at most 65536 bytes";

    HASH_ON = "(has(self.algorithm) && self.algorithm == 'ConsistentHash') == (has(self.hashOn) && size(self.hashOn) > 0)",
        "hashOn must be set if algorithm is ConsistentHash, and only then";
    SLOW_START = "!(has(self.slowStart) && has(self.algorithm) && self.algorithm == 'ConsistentHash')",
        "slowStart cannot be set if algorithm is ConsistentHash";
    ONE_CHECK = "!(has(self.http) && has(self.grpc))", "grpc cannot be set together with http";
    INTERVAL = "duration(self) >= duration('1s')", "interval must be at least 1s";
    NOT_ZERO = "self.matches('[1-9]')", "this duration must be longer than 0s";
    FINGERPRINTS = "(self.verify == 'Pinned') == (has(self.fingerprints) && size(self.fingerprints) > 0)",
        "fingerprints must be set if verify is Pinned, and only then";

    REGEX_REWRITE = "(self.type == 'RegexRewrite') == has(self.regexRewrite)",
        "regexRewrite must be set if type is RegexRewrite, and only then";
    REGEX_REDIRECT = "(self.type == 'RegexRedirect') == has(self.regexRedirect)",
        "regexRedirect must be set if type is RegexRedirect, and only then";
    DIRECT_RESPONSE = "(self.type == 'DirectResponse') == has(self.directResponse)",
        "directResponse must be set if type is DirectResponse, and only then";
    SET_HEADERS = "(self.type == 'SetHeaders') == has(self.setHeaders)",
        "setHeaders must be set if type is SetHeaders, and only then";
    RESPONSE_REWRITE = "(self.type == 'ResponseRewrite') == has(self.responseRewrite)",
        "responseRewrite must be set if type is ResponseRewrite, and only then";
    CREDENTIAL = "(self.type == 'Credential') == has(self.credential)",
        "credential must be set if type is Credential, and only then";
    CLAIMS = "(self.type == 'Claims') == has(self.claims)", "claims must be set if type is Claims, and only then";
    BACKEND = "(self.type == 'Backend') == has(self.backend)", "backend must be set if type is Backend, and only then";
}
