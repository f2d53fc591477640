//! Follows a login from each host that its policy covers: to the sign-in page or the issuer, and back to the callback.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use postern_config::{
    AccessPolicy, ExternalCheck, KeySource, Listener, Method, ObjectKey, Oidc, PathMatch, RequestAttribute,
    RouteRule,
};
use postern_dataplane::dry_run::Verdict;
use postern_translate::kinds::Kind;

use super::visits::{Landing, Site, Visitor, host_of, resolve, scheme};
use crate::describe::access::{Place, hosts};
use crate::describe::strictness::{Requests, is_below, skips};
use crate::describe::{self, first_few};
use crate::lint::conditions::Reported;
use crate::lint::{FindingKind, Linted, is_converted};

/// A label that no real host has, in place of a wildcard.
const ANY_LABEL: &str = "qzjx";
/// The placeholder for the list of hosts in a message.
const HOSTS: &str = "\0";
const COVER_PATH: &str = "choose a path that a protected rule matches, or add a match for it to such a rule";
const OWN_PREFIX: &str = "set `forwardAuth.ownPathPrefix` to the folder of the service's pages, such as `/oauth2`. If they \
                          have a host of their own, give it a route, and name it in `exempt[].hostnames`";

/// What is wrong with a field of a policy.
#[derive(Eq, Ord, PartialEq, PartialOrd)]
struct Problem {
    field: String,
    fact: String,
    hint: &'static str,
    /// Whether the problem is certain. It is not if an external service, or an object that the manifests lack, can put it right.
    is_certain: bool,
}

/// A host on which a policy asks for credentials.
struct Start<'a> {
    sites: &'a [Site<'a>],
    site: &'a Site<'a>,
    name: &'a str,
    policy: &'a AccessPolicy,
    listener: &'a Listener,
    host: String,
    /// Whether the input has all routes.
    is_complete: bool,
}

/// Returns each problem of a login once, with all hosts that have it.
pub(in crate::lint) fn check(linted: &Linted) -> Reported {
    let sites = Site::all(linted.input);
    let is_complete = linted.input.is_live() && !linted.input.is_partial;
    let mut found = BTreeMap::<(&str, Problem), BTreeSet<String>>::new();
    for site in &sites {
        let mut with_providers = BTreeSet::new();
        for ((name, port, hostname), (policy, listener)) in covered_hosts(site) {
            let host = hostname.replace('*', ANY_LABEL);
            let start = Start { sites: &sites, site, name, policy, listener, host, is_complete };
            for problem in start.problems(with_providers.insert((name, port))) {
                found.entry((name, problem)).or_default().insert(hostname.clone());
            }
        }
    }
    let mut seen = BTreeSet::new();
    let of_logins = found.into_iter().filter_map(|((name, problem), hostnames)| {
        let (key, fact): (ObjectKey, _) =
            (name.parse().ok()?, problem.fact.replace(HOSTS, &first_few(hostnames)));
        // The host of a sign-in page can be covered by the policy too, so report each problem only once.
        seen.insert((name, fact.clone())).then(|| {
            (
                linted.finding(
                    FindingKind::BrokenLogin,
                    Kind::AccessPolicy,
                    &key,
                    problem.field,
                    fact,
                    problem.hint,
                ),
                problem.is_certain,
            )
        })
    });
    of_logins.collect()
}

/// Policies and listeners, by the name of the policy, the port and the hostname.
type CoveredHosts<'i> = BTreeMap<(&'i str, u16, String), (&'i AccessPolicy, &'i Listener)>;

fn covered_hosts<'i>(site: &Site<'i>) -> CoveredHosts<'i> {
    let mut covered = CoveredHosts::new();
    for (route, listener, place) in Place::all(site.config) {
        let Some(rule) = place.rule.filter(|_| !place.checks_only_addresses()) else { continue };
        let port = place.listener.port.number;
        for guard in place.enforced().filter(|guard| !is_converted(guard.name)) {
            // Skip the routes that solve ACME challenges: no browser logs in there.
            for hostname in hosts(site.config, route, listener).into_iter().filter(|_| !place.is_solver) {
                let text = describe::hostname(hostname.as_ref());
                let taker = site.listener(port, &text.replace('*', ANY_LABEL));
                let is_exempt = rule.matches.iter().all(|wanted| {
                    skips(
                        guard.policy,
                        &place,
                        &[&Requests { hostnames: Vec::from_iter(hostname.clone()), request: wanted.clone() }],
                    )
                });
                if !is_exempt && taker.is_some_and(|(name, _)| name == listener) {
                    covered.insert((guard.name.as_str(), port, text), (&**guard.policy, place.listener));
                }
            }
        }
    }
    covered
}

impl Start<'_> {
    /// Follows each login of the policy from this host, and returns the problems. Identity providers are the same for all hosts,
    /// so their URLs are checked only if `with_providers` is set.
    fn problems(&self, with_providers: bool) -> Vec<Problem> {
        let mut problems = Vec::new();
        for (index, authentication) in self.policy.authentication.iter().enumerate() {
            let field = format!("spec.authentication.anyOf[{index}]");
            if let Method::Oidc(login) = &authentication.method {
                problems.extend(self.callback(&field, login));
                let logout = format!("{field}.oidc.paths.logout");
                problems.extend(self.uncovered(logout, &login.logout_path, "users cannot log out"));
            }
            if with_providers {
                problems.extend(self.provider(&field, &authentication.method));
            }
        }
        let field = "spec.external.forwardAuth.ownPathPrefix";
        let prefix = self.policy.external_prefix.as_ref();
        let uncovered =
            prefix.and_then(|prefix| self.uncovered(field.into(), prefix, "the service does not get it"));
        problems.extend(uncovered.or_else(|| self.sign_in()));
        problems
    }

    fn port(&self) -> u16 {
        self.listener.port.number
    }

    /// Returns the URL that a path or a URL stands for on this host.
    fn url(&self, location: &str) -> String {
        resolve(&format!("{}://{}:{}", scheme(self.listener).as_str(), self.host, self.port()), location)
    }

    /// Returns whether the policy sees the requests for `url` at a Gateway. Also true if the requests end before they get that
    /// far, as at a rule that refuses all requests, which other findings report.
    fn gets(&self, site: &Site<'_>, url: &str) -> bool {
        site.ask(url, Visitor::User, Some(self.port())).is_some_and(|landing| {
            let verdict = landing.verdict(self.name);
            landing.run.routed.is_none()
                || landing.run.service.is_some() && verdict.is_some()
                || landing.reason() == Some("invalid_policy")
                || matches!(verdict, Some(Verdict::AnsweredByLogin | Verdict::NotReached | Verdict::Refused))
        })
    }

    fn uncovered(&self, field: String, path: &str, effect: &str) -> Option<Problem> {
        let fact = format!("the policy does not cover `{path}` on host {HOSTS}, so {effect}");
        (!self.gets(self.site, &self.url(path))).then_some(Problem {
            field,
            fact,
            hint: COVER_PATH,
            is_certain: true,
        })
    }

    fn callback(&self, method: &str, login: &Oidc) -> Option<Problem> {
        let on_own_host =
            |field: String| self.uncovered(field, &login.callback_path, "no login can be completed");
        let Some((origin, domain)) = login.callback_origin.as_ref().zip(login.session.cookie_domain.as_ref())
        else {
            return on_own_host(format!("{method}.oidc.paths.callback"));
        };
        let field = format!("{method}.oidc.callbackURL");
        let is_within = format!(".{}", self.host).ends_with(&format!(".{domain}"));
        let is_wider = self.host.strip_prefix(ANY_LABEL).is_some_and(|suffix| domain.ends_with(suffix));
        if !is_wider && !is_within {
            let fact = format!(
                "host {HOSTS} is not within the cookie domain `{domain}`, so it uses a callback of its own"
            );
            let hint = "register the callback's path on that host with the provider too, or give the host its own policy";
            return on_own_host(field.clone()).or(Some(Problem { field, fact, hint, is_certain: false }));
        }
        let url = format!("{origin}{}", login.callback_path);
        let mut sites = self.sites.iter().filter(|site| site.config.access_policies.contains_key(self.name));
        (!sites.any(|site| self.gets(site, &url))).then(|| Problem {
            field,
            fact: format!("the policy does not cover `{url}`, so no login can be completed on host {HOSTS}"),
            hint: "give that host a listener, and let the policy target it or its Gateway",
            is_certain: true,
        })
    }

    /// Follows a URL at each Gateway that is known to serve its host. Returns a problem only if all of them have one.
    fn visit(
        &self,
        url: &str,
        visitor: Visitor,
        judge: impl Fn(&Site<'_>, &Landing) -> Option<Problem>,
    ) -> Option<Problem> {
        let host = host_of(url);
        let is_own = |site: &Site<'_>| site.gateway == self.site.gateway;
        let sites =
            self.sites.iter().filter(|site| if host == self.host { is_own(site) } else { site.names(&host) });
        let problems =
            sites.map(|site| judge(site, &site.follow(url, visitor, is_own(site).then_some(self.port()))?));
        problems.collect::<Option<Vec<_>>>()?.pop()
    }

    /// Returns what keeps a client from getting any page at a URL, with whether that is certain.
    fn obstacle(&self, site: &Site<'_>, landing: &Landing, visitor: Visitor) -> Option<(String, bool)> {
        if landing.is_endless {
            return Some(("is redirected without end".into(), true));
        }
        if landing.reason() == Some("no_route") {
            return Some((format!("has no route at Gateway {}", site.gateway), self.is_complete));
        }
        let asking =
            landing.run.judgments.iter().find(|judgment| judgment.verdict == Verdict::CredentialsRequired)?;
        let policy = site.config.access_policies.get(&asking.policy)?;
        if visitor == Visitor::DataPlane {
            let fact =
                format!("needs credentials for AccessPolicy {}, which data planes lack", asking.policy);
            return policy.trusted_addresses.is_empty().then_some((fact, true));
        }
        // Report a loop only if the login page is on the host that asks for the login. Otherwise the user can still get through,
        // with a password or at another provider.
        let is_circular = host_of(&login_page(policy.login()?)) == landing.request.host;
        let fact = format!(
            "needs the login of AccessPolicy {} itself, so browsers are redirected without end",
            asking.policy
        );
        is_circular.then_some((fact, true))
    }

    /// Returns the first request to the provider of a method that a Gateway does not let through.
    fn provider(&self, method_field: &str, method: &Method) -> Option<Problem> {
        let provider = method.provider()?;
        let discovery = discovery(&provider.issuer);
        let (kind, page, mut fetched) = match method {
            Method::Oidc(login) => {
                let endpoints = &login.endpoints;
                let fetched =
                    (!endpoints.is_complete()).then_some(&discovery).into_iter().chain(&endpoints.keys);
                ("oidc", Some(login_page(login)), Vec::from_iter(fetched))
            }
            Method::Jwt(jwt) => match &jwt.keys {
                KeySource::Discovered => ("jwt", None, vec![&discovery]),
                KeySource::Url(url) => ("jwt", None, vec![url]),
                KeySource::Given(_) => return None,
            },
            _ => return None,
        };
        if provider.backend.is_some() || provider.token.is_some() {
            fetched.clear();
        }
        let problem = |url: &str, (what, is_certain): (String, bool)| Problem {
            field: format!("{method_field}.{kind}.issuer"),
            fact: format!("the provider at `{url}` {what}"),
            hint: "give the provider's host a route, and name that host in `exempt[].hostnames` of the policies that cover it",
            is_certain,
        };
        let of_data_planes = fetched.into_iter().find_map(|url| {
            let visitor = Visitor::DataPlane;
            self.visit(url, visitor, |site, landing| {
                Some(problem(url, self.obstacle(site, landing, visitor)?))
            })
        });
        let of_browsers = page.and_then(|page| {
            let is_guessed = page.trim_end_matches('/') == provider.issuer.trim_end_matches('/');
            let open = |url: &str, is_sure: bool| {
                self.visit(url, Visitor::Browser, |site, landing| {
                    let (what, is_certain) = self.obstacle(site, landing, Visitor::Browser)?;
                    let is_telling = !is_guessed || landing.reason() != Some("no_route");
                    is_telling.then(|| problem(&page, (what, is_certain && is_sure)))
                })
            };
            // Without a configured authorization endpoint, the login page is only guessed from the issuer. A problem with that
            // page is certain only if the provider's discovery document is blocked too.
            let is_sure = !is_guessed || open(&discovery, true).is_some();
            open(&page, is_sure)
        });
        of_data_planes.into_iter().chain(of_browsers).max_by_key(|problem| problem.is_certain)
    }

    /// Returns the URL of the authorization service's sign-in page for a browser on this host, and the path to which the Gateway
    /// sends its authorization requests.
    fn sign_in_page(&self) -> Option<(String, String)> {
        let value_of = |attribute: &RequestAttribute| {
            let value: String = match attribute {
                RequestAttribute::Scheme => scheme(self.listener).as_str().into(),
                RequestAttribute::ServerPort => self.port().to_string(),
                RequestAttribute::ServerAddress => self.host.clone(),
                RequestAttribute::Header(name) if name.as_str() == "host" => self.host.clone(),
                _ => return None,
            };
            Some(Cow::Owned(value.into_bytes()))
        };
        match self.policy.external.as_ref()? {
            ExternalCheck::Service(_) => None,
            ExternalCheck::ForwardAuth(service) => {
                Some((service.sign_in.as_ref()?.url.clone(), service.path.clone()))
            }
            ExternalCheck::AuthRequest(service) => Some((
                String::from_utf8(service.sign_in.as_ref()?.expand(value_of)?).ok()?,
                service.path.sample(""),
            )),
        }
    }

    fn sign_in(&self) -> Option<Problem> {
        let (page, asked) = self.sign_in_page()?;
        self.visit(&self.url(&page), Visitor::Browser, |site, landing| {
            let request = &landing.request;
            let (what, is_certain) = if landing.run.service.is_some() {
                return None;
            } else if let Some(obstacle) = self.obstacle(site, landing, Visitor::Browser) {
                obstacle
            } else if self.is_for_service(site, landing, &asked) {
                ("goes to a rule for `/` instead of the service, so nobody can log in".to_owned(), true)
            } else if landing.verdict(self.name) == Some(Verdict::DependsOnService) {
                (
                    "is behind this policy itself, so nobody can log in unless the service lets it pass"
                        .to_owned(),
                    false,
                )
            } else {
                return None;
            };
            let host = if request.host == self.host { HOSTS } else { request.host.as_str() };
            let fact = format!("the sign-in page `{}` on host {host} {what}", request.path);
            Some(Problem {
                field: "spec.external.forwardAuth.signIn.url".into(),
                fact,
                hint: OWN_PREFIX,
                is_certain,
            })
        })
    }

    /// Returns whether a sign-in page that is meant for the authorization service goes to the application's catch-all rule
    /// instead. An application may have its own sign-in page, so the page counts as the service's only if its first path segment
    /// is that of the path `asked`, or if another rule would send it to the service.
    fn is_for_service(&self, site: &Site<'_>, landing: &Landing, asked: &str) -> bool {
        let Some((rule, service)) = site.rule(&landing.run).zip(self.policy.external.as_ref()) else {
            return false;
        };
        let path = landing.request.path.as_str();
        let leads_to_service = |rule: &RouteRule| {
            let mut backends = rule.backend_refs().iter().filter_map(|named| named.target.backend());
            backends.any(|backend| backend.object == service.backend().object)
        };
        let names_page = |rule: &RouteRule| {
            rule.matches.iter().any(|wanted| match &wanted.path {
                PathMatch::Exact(named) | PathMatch::PathPrefix(named) => {
                    named != "/" && is_below(path, named)
                }
                PathMatch::RegularExpression(_) => false,
            })
        };
        let takes_all = rule.matches.iter().any(|wanted| wanted.path == PathMatch::PathPrefix("/".into()));
        let mut rules = site.config.routes.values().flat_map(|route| &route.rules);
        landing.request.host == self.host
            && takes_all
            && !names_page(rule)
            && !leads_to_service(rule)
            && (path.split('/').nth(1) == asked.split('/').nth(1)
                || rules.any(|other| names_page(other) && leads_to_service(other)))
    }
}

fn discovery(issuer: &str) -> String {
    format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'))
}

/// Returns the authorization endpoint, or else the folder of the issuer, below which providers have it.
fn login_page(login: &Oidc) -> String {
    let folder = || format!("{}/", login.provider.issuer.trim_end_matches('/'));
    login.endpoints.authorization.clone().unwrap_or_else(folder)
}
