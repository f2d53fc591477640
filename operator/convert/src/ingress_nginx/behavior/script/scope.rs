//! Works out the directives that apply to one branch of a snippet, from the server down to an `if`, and fills in their variables.

use postern_api::types::{
    AuthorizationRuleSettings, AuthorizationSettings, ComputedHeaderSettings, ContentEncoding,
    ExemptionSettings, HeaderSettings, OwnFilterType, PathCondition, PathConditionType, SetHeadersSettings,
    StatusCodes, ValueConditionType,
};
use serde_json::{Map, Value};

use super::to_value;
use crate::ingress_nginx::Verdict;
use crate::ingress_nginx::annotations::items;
use crate::ingress_nginx::behavior::draft::Origin;
use crate::ingress_nginx::behavior::headers::Message;
use crate::ingress_nginx::behavior::variables::{self, Variables};
use crate::ingress_nginx::behavior::{Draft, Filter, access, external, headers, traffic};
use crate::ingress_nginx::snippet::{Header, Snippet};

/// The request headers that ingress-nginx sets for the backend, whatever `more_set_input_headers` has done.
const REPLACED: &str = "host proxy x-forwarded-for x-forwarded-host x-forwarded-port x-forwarded-proto x-forwarded-scheme \
    x-real-ip x-scheme";

/// The snippets that apply to a request, the outermost first.
pub(in crate::ingress_nginx::behavior) type Levels<'a> = [(Origin<'a>, Option<&'a Snippet>)];

/// What snippets configure about a location's authorization service (`auth-url`), such as `auth_request_set` variables.
#[derive(Default)]
pub(in crate::ingress_nginx::behavior) struct OfService<'a> {
    /// The variables of `auth_request_set`.
    variables: Variables,
    /// The authorization service's response headers that variables read. Templates see them as headers of the request.
    pub(in crate::ingress_nginx::behavior) read_headers: Vec<String>,
    /// The request headers that are changed before the authorization service is called.
    pub(in crate::ingress_nginx::behavior) input_headers: Vec<(Origin<'a>, Header)>,
    /// The requests for which the authorization service is not called.
    pub(in crate::ingress_nginx::behavior) exemptions: Vec<ExemptionSettings>,
    /// The sign-in page that an `error_page` names.
    pub(in crate::ingress_nginx::behavior) sign_in: Option<(Origin<'a>, String)>,
}

impl OfService<'_> {
    /// Replaces the variables of `auth_request_set` in a text, and records the response headers that they read.
    pub(in crate::ingress_nginx::behavior) fn fill(&mut self, text: &str) -> String {
        let Self { variables: known, read_headers, .. } = self;
        variables::replaced(text, |name| {
            Some(variables::replaced(known.get(name)?, |inner| {
                match inner.strip_prefix("upstream_http_")? {
                    // The variable can be empty, because Postern passes the service's `Set-Cookie` to the client anyway.
                    "set_cookie" => Some(String::new()),
                    header => {
                        let name = header.replace('_', "-");
                        if !read_headers.contains(&name) {
                            read_headers.push(name);
                        }
                        Some(format!("$http_{header}"))
                    }
                }
            }))
        })
    }
}

/// The snippet directives that apply to a request, from the server down to the `if` that matches.
pub(in crate::ingress_nginx::behavior) struct Scope<'a> {
    /// The snippets as they were written, including the block of the `if` that matches.
    levels: Vec<(Origin<'a>, &'a Snippet)>,
    /// The header directives of the snippets in `levels`, with variables replaced by their values.
    filled: Vec<(Origin<'a>, Snippet)>,
    /// The response headers that use the authorization service's response and so need a filter, each with whether it is appended.
    late: Vec<(Origin<'a>, Header, bool)>,
}

impl<'a> Scope<'a> {
    /// Reads the snippets of a location. With `is_of_ingress`, the annotations of its Ingress apply too.
    pub(in crate::ingress_nginx::behavior) fn new(
        draft: &mut Draft<'a>,
        levels: &Levels<'a>,
        is_of_ingress: bool,
    ) -> Self {
        let mut all = levels.to_vec();
        if let Some(case) = &draft.case {
            draft.variables = case.variables.clone();
            all.extend(levels.last().map(|(origin, _)| (*origin, case.branch)));
            if case.is_early {
                all.truncate(1);
            }
        }
        let is_in_if = draft.case.as_ref().is_some_and(|case| case.branch.is_some());
        if is_in_if && is_of_ingress && draft.location.source.annotations.is_on("enable-cors", false) {
            draft.change("enable-cors", "responses get its headers also where an `if` of a snippet holds");
        }
        let levels = all.iter().filter_map(|(origin, snippet)| Some((*origin, (*snippet)?))).collect();
        let mut scope = Self { levels, filled: Vec::new(), late: Vec::new() };
        let has_service = is_of_ingress && external::applies(draft);
        if has_service {
            draft.variables.declare("auth_cookie");
        }
        for (index, (_, snippet)) in all.iter().enumerate() {
            for (name, value) in snippet.iter().flat_map(|snippet| &snippet.auth_variables) {
                draft.variables.declare(name);
                // Skip the server's snippet (index 0). nginx inherits `auth_request_set` only into a location that has none, and
                // ingress-nginx always writes one there.
                if has_service && index > 0 {
                    draft.of_service.variables.set(name, draft.variables.fill(value));
                }
            }
        }
        for (origin, snippet) in all {
            let filled = snippet.map(|snippet| scope.fill(draft, origin, snippet));
            scope.filled.push((origin, filled.unwrap_or_default()));
        }
        let expires = scope.innermost(|snippet| snippet.expires.clone()).map(|(_, headers)| headers);
        if let Some((_, last)) = scope.filled.last_mut() {
            last.set_headers.extend(expires.unwrap_or_default());
        }
        scope
    }

    /// Returns a setting of the innermost snippet that has it.
    pub(super) fn innermost<T>(&self, get: impl Fn(&'a Snippet) -> Option<T>) -> Option<(Origin<'a>, T)> {
        self.levels.iter().rev().find_map(|(origin, snippet)| Some((*origin, get(snippet)?)))
    }

    /// Returns the snippets for the conversion of response headers.
    pub(in crate::ingress_nginx::behavior) fn of_responses(&self) -> Vec<(Origin<'a>, Option<&Snippet>)> {
        self.filled.iter().map(|(origin, snippet)| (*origin, Some(snippet))).collect()
    }

    fn fill(&mut self, draft: &mut Draft<'a>, origin: Origin<'a>, snippet: &Snippet) -> Snippet {
        let mut filled = Snippet { hidden_headers: snippet.hidden_headers.clone(), ..Snippet::default() };
        for (is_added, header) in snippet
            .set_headers
            .iter()
            .map(|set| (false, set))
            .chain(snippet.added_headers.iter().map(|added| (true, added)))
        {
            let is_late = variables::names(&header.value)
                .iter()
                .any(|name| draft.of_service.variables.get(name).is_some());
            let value = draft.of_service.fill(&header.value);
            match with_value(draft, header, &value) {
                header if is_late && header.value.is_empty() => {}
                header if is_late => self.late.push((origin, header, is_added)),
                header if is_added => filled.added_headers.push(header),
                header => filled.set_headers.push(header),
            }
        }
        for header in &snippet.request_headers {
            let value = draft.of_service.fill(&header.value);
            filled.request_headers.push(with_value(draft, header, &value));
        }
        for header in &snippet.input_headers {
            let is_replaced =
                REPLACED.split_ascii_whitespace().any(|name| name.eq_ignore_ascii_case(&header.name));
            if !is_replaced && !headers::is_of_connection(&header.name) {
                let header = with_value(draft, header, &header.value);
                draft.of_service.input_headers.push((origin, header));
            }
        }
        filled
    }

    /// Adds the filters for the headers of requests to the backend.
    pub(in crate::ingress_nginx::behavior) fn add_request_headers(&self, draft: &mut Draft<'a>) {
        let origin = draft.origin("configuration-snippet");
        let page = external::peek(draft, external::SIGN_IN).unwrap_or_default();
        draft.of_service.fill(page);
        let listed = external::peek(draft, external::RESPONSE_HEADERS).unwrap_or_default();
        let is_listed = |name: &str| items(listed).any(|other| other.eq_ignore_ascii_case(name));
        let own = self.filled.iter().flat_map(|(_, snippet)| &snippet.request_headers);
        let (read, mut request_headers) = (draft.of_service.read_headers.clone(), Vec::new());
        for name in &read {
            // A client's `Authorization` and `Cookie` are removed only if the authorization service allows the request. With
            // `satisfy: any`, another check can admit the request, and the variable would get the client's own value.
            let is_credential = ["authorization", "cookie"].contains(&name.as_str());
            if is_credential && draft.peek("satisfy") == Some("any") {
                let fix = format!(
                    "`auth_request_set` for `{name}` is not converted with `satisfy: any`: remove one of them"
                );
                draft.judge_at(origin, Verdict::Unsupported(fix));
            } else if !is_listed(name) {
                if is_credential && !own.clone().any(|header| header.name.eq_ignore_ascii_case(name)) {
                    draft.judge_at(
                        origin,
                        Verdict::Changed(format!("backends do not get the client's `{name}`")),
                    );
                }
                request_headers.push(Header {
                    name: name.clone(),
                    value: String::new(),
                    statuses: Vec::new(),
                });
            }
        }
        request_headers.extend(own.cloned());
        headers::of_requests(draft, Some(&Snippet { request_headers, ..Snippet::default() }));
        let mut settings = SetHeadersSettings { request: Vec::new(), response: Vec::new() };
        for (origin, header) in draft.of_service.input_headers.clone() {
            if header.name.eq_ignore_ascii_case("authorization") && access::asks_for_password(draft) {
                let fix = "it changes `Authorization` before the password is checked: use `proxy_set_header`";
                draft.judge_at(origin, Verdict::Unsupported(fix.into()));
            } else if !is_listed(&header.name) && !read.contains(&header.name.to_ascii_lowercase()) {
                settings.request.extend(computed(draft, origin, Message::Request, &header, false));
            }
        }
        settings.response.extend(self.late.iter().filter_map(|(origin, header, appends)| {
            computed(draft, *origin, Message::Response, header, *appends)
        }));
        add_filter(draft, &settings);
    }

    /// Reports that a snippet's realip directives are not applied, and blocks a location whose access checks may rely on them.
    pub(in crate::ingress_nginx::behavior) fn check_client_address(&self, draft: &mut Draft<'a>) {
        let options = draft.options;
        let has_protocol = options.is_on("use-proxy-protocol", false);
        let has_proxies = has_protocol
            || ["enable-real-ip", "use-forwarded-headers"].iter().any(|key| options.is_on(key, false));
        let usual = if has_protocol {
            "proxy_protocol"
        } else {
            options.setting("forwarded-for-header").unwrap_or("X-Forwarded-For")
        };
        let differs = |snippet: &Snippet| {
            let is_other =
                snippet.address_header.as_ref().is_some_and(|name| !name.eq_ignore_ascii_case(usual));
            (snippet.has_own_proxies || (is_other && (has_proxies || !options.knows_config_map)))
                .then_some(())
        };
        let Some((origin, ())) = self.innermost(differs) else { return };
        let text = "the directives of nginx's realip module are not applied: set `forwarded-for-header` and `proxy-real-ip-cidr` in \
                    the ConfigMap instead";
        let is_open = draft.policies.access.is_empty() && draft.policies.limits.is_none();
        let is_waived =
            ["real_ip_header", "set_real_ip_from"].iter().any(|name| options.waived.contains(*name));
        draft.judge_at(
            origin,
            if is_open || is_waived {
                Verdict::Changed(text.into())
            } else {
                Verdict::Unsupported(text.into())
            },
        );
    }

    /// Applies the `gzip` directives of snippets on top of the ConfigMap's compression settings.
    pub(in crate::ingress_nginx::behavior) fn add_compression(&self, draft: &mut Draft<'a>) {
        let is_on = self.innermost(|snippet| snippet.compresses).map(|(_, is_on)| is_on);
        if is_on == Some(true) {
            let defaults = [("types", Value::from(vec!["text/html"])), ("minBytes", "20".into())];
            draft.policies.traffic_mut().entry("compression").or_insert_with(|| Value::from_iter(defaults));
        }
        let Some(settings) = draft.policies.traffic_mut().get_mut("compression") else { return };
        if let Some(is_on) = is_on {
            let gzip = to_value(&ContentEncoding::Gzip);
            let mut encodings = crate::json::items(&settings["encodings"]).to_vec();
            encodings.retain(|encoding| *encoding != gzip);
            encodings.extend(is_on.then_some(gzip));
            settings["encodings"] = encodings.into();
        }
        if let Some((_, types)) = self.innermost(|snippet| snippet.compressed_types.as_ref()) {
            settings["types"] = traffic::media_types(types.iter().map(String::as_str)).into();
        }
        if let Some((_, length)) = self.innermost(|snippet| snippet.compressed_from.as_deref()) {
            settings["minBytes"] = length.into();
        }
    }
}

fn add_filter(draft: &mut Draft<'_>, settings: &SetHeadersSettings) {
    if !settings.request.is_empty() || !settings.response.is_empty() {
        let spec = [("type", to_value(&OwnFilterType::SetHeaders)), ("setHeaders", to_value(settings))];
        draft.filters.insert(0, Filter::Own("input-headers", Value::from_iter(spec)));
    }
}

/// Adds the filter for `more_set_input_headers` in a location to which no Ingress's annotations apply.
pub(in crate::ingress_nginx::behavior) fn add_input_headers(draft: &mut Draft<'_>) {
    let headers = draft.of_service.input_headers.clone();
    let request = headers
        .iter()
        .filter_map(|(origin, header)| computed(draft, *origin, Message::Request, header, false))
        .collect();
    add_filter(draft, &SetHeadersSettings { request, response: Vec::new() });
}

/// Makes a location fail closed if `more_set_input_headers` changes a header that an `auth-snippet` exemption or a canary reads.
/// nginx reads the changed value, but Postern would read the client's, which could skip the login or choose the canary.
pub(in crate::ingress_nginx::behavior) fn check_input_headers(draft: &mut Draft<'_>) {
    for (origin, Header { name, .. }) in draft.of_service.input_headers.clone() {
        let exempting = draft.of_service.exemptions.iter().flat_map(|exemption| &exemption.headers);
        let choosing = draft.choices.iter().filter_map(|(header, _)| header.as_ref()?["name"].as_str());
        let is_read = exempting
            .map(|header| header.name.as_str())
            .chain(choosing)
            .any(|read| read.eq_ignore_ascii_case(&name));
        if is_read {
            let fix = format!(
                "it changes `{name}` before an auth-snippet or a canary reads it: remove one of them"
            );
            draft.judge_at(origin, Verdict::Unsupported(fix));
        }
    }
}

/// Adds a policy that denies other spellings of the methods and headers that earlier branches of a snippet match.
pub(in crate::ingress_nginx::behavior) fn deny_other_spellings(draft: &mut Draft<'_>) {
    let Some(case) = &draft.case else { return };
    let rule = |methods: Vec<String>, headers: Vec<HeaderSettings>| AuthorizationRuleSettings {
        methods,
        headers,
        claims: Vec::new(),
        paths: Vec::new(),
        addresses: Vec::new(),
    };
    let mut deny = Vec::new();
    if case.requests.methods.is_empty() && !case.denied_methods.is_empty() {
        deny.push(rule(case.denied_methods.iter().map(|method| (*method).to_owned()).collect(), Vec::new()));
    }
    for (name, value) in case.denied_headers.iter().cloned() {
        let kind = Some(ValueConditionType::RegularExpression);
        deny.push(rule(Vec::new(), vec![HeaderSettings { name, r#type: kind, any_of: vec![value] }]));
    }
    if case.denies_line_feeds {
        let path =
            PathCondition { r#type: Some(PathConditionType::RegularExpression), value: "/.*%0[Aa].*".into() };
        deny.push(AuthorizationRuleSettings { paths: vec![path], ..rule(Vec::new(), Vec::new()) });
    }
    if deny.is_empty() {
        return;
    }
    let rules = to_value(&AuthorizationSettings { allow: None, deny });
    let spec =
        Map::from_iter([("additive".to_owned(), Value::Bool(true)), ("authorization".to_owned(), rules)]);
    draft.policies.access.push(spec.into());
}

/// Returns a header with a value in which the variables of snippets are filled in.
fn with_value(draft: &Draft<'_>, header: &Header, text: &str) -> Header {
    Header { value: draft.variables.fill(text), ..header.clone() }
}

fn computed(
    draft: &mut Draft<'_>,
    origin: Origin<'_>,
    message: Message,
    header: &Header,
    appends: bool,
) -> Option<ComputedHeaderSettings> {
    Some(ComputedHeaderSettings {
        name: header.name.clone(),
        from: None,
        value: Some(headers::value(draft, origin, message, &header.name, &header.value)?),
        append: appends.then_some(true),
        statuses: header.statuses.iter().map(|status| StatusCodes::Number((*status).into())).collect(),
        when: None,
    })
}
