//! Translates the method `oidc`.

use std::time::Duration;

use postern_api::types::{
    EndpointSettings, ForwardedTokenKind, LoginParameter, LoginPaths, LoginSessionSettings, OidcSettings,
    UserInfoUse,
};
use postern_config::access::ProviderUrl;
use postern_config::{ForwardedToken, Hostname, LoginEndpoints, LoginSession, Oidc, SecretText};

use super::{Draft, clients, each, external, provider, requests, secrets};
use crate::policy::backend::values::positive_duration;

const DEFAULT_TTL: Duration = Duration::from_secs(24 * 3600);

/// The query parameters that the OIDC flow sets itself, and those that would override them or change how the code is returned.
const RESERVED_PARAMETERS: [&str; 12] = [
    "client_id",
    "client_secret",
    "code_challenge",
    "code_challenge_method",
    "nonce",
    "redirect_uri",
    "request",
    "request_uri",
    "response_mode",
    "response_type",
    "scope",
    "state",
];

/// Returns the OIDC login. After an error, returns `None` and records the error in `draft`.
pub(super) fn translate(draft: &mut Draft<'_, '_>, field: &str, wanted: &OidcSettings) -> Option<Oidc> {
    let way = wanted.provider.as_ref();
    let of_issuer = format!("{field}.issuer");
    draft.valid(provider::check_url(draft, &of_issuer, &wanted.issuer, ProviderUrl::of_configuration, way));
    let client_id = client_id(draft, field, wanted);
    let endpoints = draft.valid(endpoints(draft, field, wanted));
    let provider = provider::translate(draft, field, &wanted.issuer, way);
    let client_secret = (wanted.client_secret_ref.as_ref()).map(|secret| {
        secrets::line(
            draft,
            &format!("{field}.clientSecretRef"),
            secret,
            "client-secret",
            "the client's secret",
        )
    });
    let scopes = draft.valid(scopes(&format!("{field}.scopes"), wanted.scopes.as_deref()));
    let parameters = draft.valid(each(&format!("{field}.parameters"), &wanted.parameters, parameter));
    let (callback_origin, callback_path) = draft.valid(callback(field, wanted)).flatten().unzip();
    let paths = draft.valid(paths(&format!("{field}.paths"), wanted.paths.as_ref(), callback_path.as_ref()));
    let session = session(draft, &format!("{field}.session"), wanted.session.as_ref());
    let forwards = match wanted.forward {
        None | Some(ForwardedTokenKind::None) => None,
        Some(ForwardedTokenKind::IDToken) => Some(ForwardedToken::Id),
        Some(ForwardedTokenKind::AccessToken) => Some(ForwardedToken::Access),
    };
    if forwards.is_some() && session.as_ref().is_some_and(|session| session.never_refreshes) {
        draft.refuse(format!(
            "`{field}.forward` would send expired tokens, because `session.refresh` is false: remove one of the two"
        ));
    }
    let (callback_path, logout_path, after_logout) = paths?;
    Some(Oidc {
        provider: provider?,
        endpoints: endpoints?,
        skips_user_info: wanted.user_info == Some(UserInfoUse::Never),
        client_id: client_id?,
        client_secret: match client_secret {
            Some(read) => Some(SecretText::new(read?)),
            None => None,
        },
        scopes: scopes?,
        parameters: parameters?,
        callback_path,
        callback_origin,
        logout_path,
        after_logout,
        session: session?,
        accepts_unverified_email: wanted.accept_unverified_email == Some(true),
        forwards,
    })
}

fn client_id(draft: &mut Draft<'_, '_>, field: &str, wanted: &OidcSettings) -> Option<String> {
    let mistake = match (wanted.client_id.as_deref(), &wanted.client_id_ref) {
        (Some(""), None) => {
            format!("`{field}.clientID` is empty: use the ID that the provider has for the client")
        }
        (Some(id), None) => return Some(id.into()),
        (None, Some(secret)) => {
            return secrets::line(
                draft,
                &format!("{field}.clientIDRef"),
                secret,
                "client-id",
                "the client's ID",
            );
        }
        _ => format!("`{field}` needs exactly one of `clientID` and `clientIDRef`"),
    };
    draft.refuse(mistake);
    None
}

fn endpoints(draft: &Draft<'_, '_>, field: &str, wanted: &OidcSettings) -> Result<LoginEndpoints, String> {
    let Some(EndpointSettings { authorization, token, keys, user_info, end_session }) =
        wanted.endpoints.clone()
    else {
        return Ok(LoginEndpoints::default());
    };
    for (name, url) in [("token", &token), ("keys", &keys), ("userInfo", &user_info)] {
        let Some(url) = url else { continue };
        let field = format!("{field}.endpoints.{name}");
        provider::check_url(draft, &field, url, ProviderUrl::parse, wanted.provider.as_ref())?;
    }
    for (name, url) in [("authorization", &authorization), ("endSession", &end_session)] {
        let Some(url) = url else { continue };
        let field = format!("{field}.endpoints.{name}");
        if provider::page_url(&field, url)?.is_exposed() && wanted.issuer.starts_with("https:") {
            return Err(format!(
                "`{field}` is `{url}`, which is not encrypted: use https, as the issuer does"
            ));
        }
    }
    Ok(LoginEndpoints { authorization, token, keys, user_info, end_session })
}

/// Returns the domain of a login's cookies in lower case, whether or not the login is valid.
pub(super) fn cookie_domain(wanted: &OidcSettings) -> Option<String> {
    Some(wanted.session.as_ref()?.cookie_domain.as_ref()?.to_ascii_lowercase())
}

/// Returns the origin and the path of `callbackURL`, if that is set.
fn callback(field: &str, wanted: &OidcSettings) -> Result<Option<(String, String)>, String> {
    let Some(text) = &wanted.callback_url else { return Ok(None) };
    let field = format!("{field}.callbackURL");
    let url = provider::page_url(&field, text)?;
    let origin = clients::origin(&format!("{}://{}", url.scheme(), url.authority));
    let is_within = |domain: String| url.host == domain || url.host.ends_with(&format!(".{domain}"));
    let fix = if wanted.paths.as_ref().is_some_and(|paths| paths.callback.is_some()) {
        "remove `paths.callback`, which it replaces"
    } else if !cookie_domain(wanted).is_some_and(is_within) {
        "set `session.cookieDomain` to a domain that contains this host and the protected ones"
    } else if url.path_and_query == "/" {
        "add a path, such as /oauth2/callback"
    } else if let Some(fix) = requests::path_mistake(&url.path_and_query) {
        fix
    } else if let Some(origin) = origin.filter(|origin| *text == format!("{origin}{}", url.path_and_query)) {
        return Ok(Some((origin, url.path_and_query)));
    } else {
        // Providers compare the callback URL literally, so it is refused instead of silently normalized.
        "write one host in lower case, without the default port of its scheme"
    };
    Err(format!("`{field}` is `{text}`: {fix}"))
}

/// Returns each scope once, with `openid` first.
fn scopes(field: &str, wanted: Option<&[String]>) -> Result<Vec<String>, String> {
    let Some(wanted) = wanted else { return Ok(["openid", "profile", "email"].map(Into::into).into()) };
    let mut scopes = vec!["openid".to_owned()];
    for (index, scope) in wanted.iter().enumerate() {
        // RFC 6749 section 3.3 allows only these characters in a scope.
        if scope.is_empty() || !scope.bytes().all(|it| it.is_ascii_graphic() && !matches!(it, b'"' | b'\\')) {
            return Err(format!(
                "`{field}[{index}]` is `{scope}`: use one entry for each scope, without spaces, `\"` and `\\`"
            ));
        }
        if !scopes.contains(scope) {
            scopes.push(scope.clone());
        }
    }
    Ok(scopes)
}

fn parameter(
    field: &str,
    LoginParameter { name, value }: &LoginParameter,
) -> Result<(String, String), String> {
    match name.to_ascii_lowercase().as_str() {
        "scope" => Err(format!("`{field}.name` is `{name}`: use the field `scopes` instead")),
        "max_age" if value.parse::<u64>().is_err() => {
            Err(format!("`{field}.value` is `{value}`: use a number of seconds for `max_age`"))
        }
        lower if RESERVED_PARAMETERS.contains(&lower) => {
            Err(format!("`{field}.name` is `{name}`, which the login itself controls: remove the parameter"))
        }
        _ => Ok((name.clone(), value.clone())),
    }
}

/// Returns the paths of the callback and of the logout, and where browsers go after that.
fn paths(
    field: &str,
    wanted: Option<&LoginPaths>,
    of_url: Option<&String>,
) -> Result<(String, String, Option<String>), String> {
    let path = |name: &str, path: Option<&String>| match path {
        None => Ok(format!("/oauth2/{name}")),
        Some(path) => match requests::path_mistake(path) {
            Some(fix) => Err(format!("`{field}.{name}` is `{path}`: {fix}")),
            None => Ok(path.clone()),
        },
    };
    let callback = path("callback", wanted.and_then(|it| it.callback.as_ref()).or(of_url))?;
    let logout = path("logout", wanted.and_then(|it| it.logout.as_ref()))?;
    if callback == logout {
        return Err(format!(
            "`{field}.callback` and `{field}.logout` are both `{logout}`: use two different paths"
        ));
    }
    let after = wanted.and_then(|it| it.after_logout.clone());
    if let Some(after) = &after {
        external::check_page(&format!("{field}.afterLogout"), after)?;
        if after.split('?').next().is_some_and(|path| path == callback || path == logout) {
            return Err(format!(
                "`{field}.afterLogout` is `{after}`, which the login answers itself: use another path"
            ));
        }
    }
    Ok((callback, logout, after))
}

fn session(
    draft: &mut Draft<'_, '_>,
    field: &str,
    wanted: Option<&LoginSessionSettings>,
) -> Option<LoginSession> {
    let Some(LoginSessionSettings { ttl, idle, refresh, cookie_domain, secret_ref }) = wanted else {
        return Some(LoginSession {
            ttl: DEFAULT_TTL,
            idle: None,
            cookie_domain: None,
            keys: Vec::new(),
            never_refreshes: false,
        });
    };
    let ttl = draft.valid(positive_duration(&format!("{field}.ttl"), ttl.as_deref()));
    let idle = draft.valid(positive_duration(&format!("{field}.idle"), idle.as_deref()));
    let domain = cookie_domain.as_deref().map(|name| match name.to_ascii_lowercase().parse() {
        Ok(Hostname::Exact(name)) => Ok(name.to_string()),
        _ => Err(format!("`{field}.cookieDomain` is `{name}`: use a domain such as example.com")),
    });
    let cookie_domain = draft.valid(domain.transpose());
    let keys = match secret_ref {
        Some(secret) => secrets::session_keys(draft, &format!("{field}.secretRef"), secret)?,
        None => Vec::new(),
    };
    Some(LoginSession {
        ttl: ttl?.unwrap_or(DEFAULT_TTL),
        idle: idle?,
        cookie_domain: cookie_domain?,
        keys,
        never_refreshes: *refresh == Some(false),
    })
}
