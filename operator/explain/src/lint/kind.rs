//! The kinds of findings.

use postern_translate::listed_kinds;

listed_kinds! {
    /// What a finding is about. `operator/cli/tests/cli/access/verdicts` records for each kind whether it can admit a request,
    /// and if so, what refuses that request or why it is served.
    FindingKind {
        /// Valid but unsafe input that translation has found.
        Risk,
        /// A condition or an Event that reports a problem.
        Status,
        /// The target of a protecting policy does not exist.
        MissingTarget,
        /// Another definition of the same name replaces a protecting policy or a protected route.
        SecondDefinition,
        /// A protecting policy or annotation of another Gateway API implementation.
        ForeignGuard,
        /// A rule requires a policy that is not in force.
        UnmetRequirement,
        /// An exemption or a trusted network holds for nearly all requests.
        WideExemption,
        /// An exempt host reaches the routes of other hosts.
        ExemptHost,
        /// A policy requires client certificates from a CA with which the listener does not verify them.
        OtherAuthority,
        /// Clients send credentials in cleartext.
        CleartextCredentials,
        /// TCP, TLS or UDP listeners skip checks of a policy.
        SkippedChecks,
        /// A policy reads a header before another policy has written it.
        UnwrittenHeader,
        /// A policy reads a header that only a policy in audit mode writes.
        AuditedHeader,
        /// A policy denies every request with a header that another policy writes, and so refuses all clients of that policy.
        DeniedIdentity,
        /// A policy reads a credential that another one at its level replaces.
        ReplacedCredential,
        /// A policy with a login is replaced by a policy that authenticates nobody.
        LiftedLogin,
        /// A login cannot be completed.
        BrokenLogin,
        /// A policy names no audience for tokens.
        NoAudience,
        /// An allowed network lies within a denied one.
        OverruledDenial,
        /// An authorization service sees only the beginning of a body.
        UncheckedBody,
        /// Clients pass while a login service is down.
        OptionalLogin,
        /// The cached approval of an authorization service is reused for other paths.
        ReusedAdmission,
        /// An ExternalAuth filter lists no response headers.
        UnlistedHeaders,
        /// A rule removes a client's header that its backend trusts.
        RemovedIdentity,
        /// A rule matches the header with the model, and clients can set it.
        ClaimedModel,
        /// A Gateway relies on a default that decides which clients pass.
        DecidingDefault,
        /// A rate limit counts each connection separately.
        LimitByPort,
        /// A rate limit counts clients together, or has a field without effect.
        CoarseLimit,
        /// A backend's certificate is not verified.
        UnverifiedBackend,
        /// A standby backend gets requests without the checks of its own rules.
        ExposedStandby,
        /// A cache serves one client's response to others although the backend has not said for how long it may be cached.
        SharedResponses,
        /// A key of ingress-nginx's ConfigMap is not applied.
        UnappliedKey,
        /// A route of another namespace gets the ACME challenges for the hosts of an Ingress's wildcard.
        LostChallenges,
        /// No request reaches a rule, a match or a hostname.
        Unreached,
        /// Only age or name decides between two routes.
        Tie,
        /// A rule has no backend.
        NoBackend,
        /// No certificate of a listener covers a host.
        UncoveredHost,
        /// An object or a setting has no effect, or could be simpler.
        NoEffect,
        /// A setting has an effect on responses that is easy to overlook.
        SideEffect,
    }
}
