//! Converts a ClientTrafficPolicy into PosternParameters and the TLS options of listeners.

use postern_api::kinds::Kind;
use postern_api::types::{
    ClientAddressParameters, ClientAddressSource, DataPlaneParameters, ProtocolType, ProxyProtocolParameters,
};
use postern_config::ObjectKey;
use serde_json::Value;

use super::context::{Context, label, replaces};
use super::fields::Fixed::{Changed, Unneeded, Unsupported};
use super::fields::{Fields, Fixed, set};
use super::traffic::{BUFFERS, KEEPALIVE};
use crate::json::items;
use crate::targets::Target;

const COPIED: [(&str, &str); 8] = [
    ("connection.connectionLimit.maxConnectionDuration", "connectionAge"),
    ("connection.connectionLimit.value", "connections"),
    ("grpc.enableWeb", "grpcWeb"),
    ("http1.preserveHeaderCase", "preserveHeaderCase"),
    ("http2.maxConcurrentStreams", "streamsPerConnection"),
    ("timeout.http.idleTimeout", "timeouts.keepAlive"),
    ("timeout.http.streamIdleTimeout", "timeouts.backendIdle"),
    ("timeout.tcp.idleTimeout", "timeouts.tunnelIdle"),
];
const OTHERS: [(&str, Fixed); 13] = [
    ("connection.bufferLimit", BUFFERS),
    (
        "connection.connectionLimit.maxRequestsPerConnection",
        Changed("to spread clients over new pods, set `dataPlane.connectionAge`"),
    ),
    ("connection.maxAcceptPerSocketEvent", Unneeded("it tunes the event loop of Envoy")),
    ("connection.socketBufferLimit", BUFFERS),
    (
        "headers.earlyRequestHeaders",
        Unsupported("change the headers with a RequestHeaderModifier in each rule"),
    ),
    ("http1.enableTrailers", Unneeded("Postern always passes trailers on")),
    ("http2.initialConnectionWindowSize", BUFFERS),
    ("http2.initialStreamWindowSize", BUFFERS),
    ("http2.onInvalidMessage", Unneeded("an invalid request ends only its own stream")),
    ("tcpKeepalive", KEEPALIVE),
    (
        "timeout.http.requestReceivedTimeout",
        Changed("Postern limits only the pauses of a client, with `dataPlane.timeouts.clientIdle`"),
    ),
    ("tls.clientValidation", Unsupported("verify clients with `tls.frontend` in the Gateway")),
    ("tls.session", Unneeded("Postern always lets clients resume sessions")),
];
/// The ClientTrafficPolicy fields whose loss could admit requests that Envoy Gateway refuses, or requests with forged headers.
const GUARDS: [&str; 4] = ["tls.clientValidation", "headers.earlyRequestHeaders", "the text", "spec"];
/// The fields that decide which client address the address lists of a SecurityPolicy are compared with.
const ADDRESSES: [&str; 3] = ["clientIPDetection", "proxyProtocol", "enableProxyProtocol"];

/// Converts a ClientTrafficPolicy.
pub fn convert(context: &mut Context<'_>, fields: &mut Fields<'_>) {
    let source = fields.source;
    let attachments = context.attachments(fields);
    let mut targets = context.index.targets(source);
    targets.retain(|target| target.kind == Kind::Gateway && context.parameters.contains_key(&target.key));
    let listeners = |target: &Target| {
        context.index.objects.gateways.get(&target.key).map_or(0, |it| it.spec.listeners.len())
    };
    let is_whole = targets.iter().all(|target| target.section.is_none() || listeners(target) == 1);
    let (mut data_plane, mut options) = (Value::Null, Vec::new());
    if targets.is_empty() || !is_whole {
        let fix = if is_whole {
            "no Gateway of this policy is converted: add it to the input, or select its class with --from-class"
        } else {
            "Postern sets it for a whole Gateway: move it to a policy without `sectionName`, or the listener to its own Gateway"
        };
        let names = ADDRESSES.into_iter().chain(COPIED.map(|(name, _)| name));
        names
            .chain(targets.is_empty().then_some(["tls", "http3"]).into_iter().flatten())
            .for_each(|name| fields.unsupported(name, fix));
    } else {
        data_plane =
            serde_json::to_value(client_address(fields, &context.trusted_proxies)).unwrap_or_default();
        fields.copy("", &mut data_plane, &COPIED);
    }
    if !targets.is_empty() {
        options = tls_options(fields);
        set(&mut data_plane, "http3", http3(context, fields, &targets));
    }
    for target in &targets {
        let parameters = context.parameters.entry(target.key.clone()).or_default();
        for (name, value) in data_plane.as_object().into_iter().flatten() {
            set(parameters, &format!("dataPlane.{name}"), value.clone());
        }
        let has_own_policy = |name: &str| {
            !context
                .others(source, |other| other.overlaps(target) && other.section.as_deref() == Some(name))
                .is_empty()
        };
        let all =
            context.index.objects.gateways.get(&target.key).into_iter().flat_map(|it| &it.spec.listeners);
        let names = Vec::from_iter(all.map(|it| it.name.clone()).filter(|name| {
            target.section.as_ref().map_or_else(|| !has_own_policy(name), |section| section == name)
        }));
        let Some(gateway) = context.edit(target) else { continue };
        gateway.sources.push(label(source));
        for listener in gateway.value["spec"]["listeners"].as_array_mut().into_iter().flatten() {
            if listener["tls"]["mode"] != "Passthrough"
                && listener["tls"].is_object()
                && names.iter().any(|it| listener["name"] == *it)
            {
                options
                    .iter()
                    .for_each(|(name, value)| listener["tls"]["options"][name] = value.as_str().into());
            }
        }
    }
    let mut headers = Value::Null;
    let names = [
        ("add", "responseHeaders.add"),
        ("remove", "responseHeaders.remove"),
        ("set", "responseHeaders.set"),
    ];
    fields.copy("headers.lateResponseHeaders.", &mut headers, &names);
    fields.header_patterns("headers.lateResponseHeaders.remove");
    for policy in Context::policies(source, Kind::TrafficPolicy, &attachments, &headers) {
        context.write(fields, policy);
    }
    fields.accept("timeout.http.requestReceivedTimeout", "0s");
    fields.fixed("", &OTHERS);
    let lists_addresses = context.of_kind("SecurityPolicy").iter().any(|policy| {
        items(&policy.value["spec"]["authorization"]["rules"])
            .iter()
            .any(|rule| !rule["principal"]["clientCIDRs"].is_null())
    });
    if GUARDS.iter().any(|name| fields.has(name) || fields.has_hole(name))
        || *fields.peek("clientIPDetection.customHeader.failClosed") == true
        || lists_addresses && ADDRESSES.iter().any(|name| fields.has_hole(name))
    {
        return context.close(fields, &attachments, false);
    }
    for target in targets.iter().filter(|target| target.key.namespace == source.key.namespace) {
        context.edit(target).into_iter().for_each(|gateway| replaces(&mut gateway.value, source));
    }
}

/// Returns `dataPlane.http3`, which holds for all HTTPS listeners of a Gateway.
fn http3(context: &Context<'_>, fields: &mut Fields<'_>, targets: &[Target]) -> Value {
    if !fields.peek("http3").is_object() {
        return Value::Null;
    }
    let mut settings = Value::Object(serde_json::Map::new());
    fields.accept("http3", settings.clone());
    fields.copy("http3.", &mut settings, &[("advertisedPort", "advertisedPort")]);
    let source = fields.source;
    // In Envoy Gateway, a listener's own policy replaces the Gateway's policy.
    let has_it = |gateway: &ObjectKey, listener: &str| {
        let names_it =
            |target: &Target| target.key == *gateway && target.section.as_deref() == Some(listener);
        match context.others(source, names_it).first() {
            Some(own) => own.value["spec"]["http3"].is_object(),
            None => targets
                .iter()
                .any(|target| names_it(target) || target.key == *gateway && target.section.is_none()),
        }
    };
    let https = |gateway: &ObjectKey| {
        let listeners = context
            .index
            .objects
            .gateways
            .get(gateway)
            .into_iter()
            .flat_map(|gateway| &gateway.spec.listeners);
        Vec::from_iter(listeners.filter(|listener| listener.protocol == ProtocolType::Https))
    };
    let spreads = targets
        .iter()
        .any(|Target { key, .. }| https(key).iter().any(|listener| !has_it(key, &listener.name)));
    let has_several_ports =
        targets.iter().any(|target| https(&target.key).windows(2).any(|pair| pair[0].port != pair[1].port));
    let alpn = source.value["spec"]["tls"]["alpnProtocols"].as_array();
    if fields.has("proxyProtocol") || *fields.peek("enableProxyProtocol") == true {
        fields.changed("http3", "ports with the PROXY protocol offer no HTTP/3, so clients use HTTP/2");
    } else if alpn.is_some_and(|names| !names.is_empty() && !names.contains(&Value::from("h2"))) {
        fields.changed("http3", "listeners without the ALPN protocol `h2` offer no HTTP/3");
    } else if has_several_ports && settings.get("advertisedPort").is_some() {
        fields.changed("http3", "with `advertisedPort`, only one port of the Gateway offers HTTP/3");
    } else if spreads {
        fields.changed("http3", "the other HTTPS listeners of the Gateway offer HTTP/3 too");
    }
    settings
}

/// Converts the settings that determine the client's address. `named` has the proxies from `--trusted-proxies`.
fn client_address(fields: &mut Fields<'_>, named: &[String]) -> DataPlaneParameters {
    const HOPS: &str = "clientIPDetection.xForwardedFor.numTrustedHops";
    const HEADER: &str = "clientIPDetection.customHeader";
    const UNKNOWN: &str =
        "Postern must know who may send the header: name your load balancers with --trusted-proxies";
    let listed = fields.texts("clientIPDetection.xForwardedFor.trustedCIDRs");
    let hops = fields.peek(HOPS).as_i64().and_then(|hops| i32::try_from(hops).ok());
    let hops = hops.inspect(|_| _ = fields.take(HOPS)).filter(|hops| *hops != 0);
    let header = fields.text(&format!("{HEADER}.name")).filter(|_| !named.is_empty()).map(String::from);
    fields.accept(&format!("{HEADER}.failClosed"), false);
    let has_protocol = fields.flag("enableProxyProtocol") || fields.has("proxyProtocol");
    fields.accept("proxyProtocol", serde_json::Map::new());
    let optional = Some(fields.flag("proxyProtocol.optional"));
    let mut proxies = Vec::from_iter(listed.iter().copied().map(String::from));
    if has_protocol || hops.is_some() || header.is_some() {
        proxies.extend(named.iter().filter(|network| !listed.contains(&network.as_str())).cloned());
    }
    if named.is_empty() {
        fields.unsupported(HEADER, UNKNOWN);
        if hops.is_some() && listed.is_empty() {
            fields.changed(HOPS, "`X-Forwarded-Proto` and other headers of proxies are replaced: name the proxies with --trusted-proxies");
        }
        for name in ["proxyProtocol", "enableProxyProtocol"].into_iter().filter(|_| has_protocol) {
            match listed.is_empty() {
                true => fields.unsupported(name, UNKNOWN),
                false => fields.changed(name, "only `trustedCIDRs` may send the header: name your load balancers with --trusted-proxies"),
            }
        }
    }
    let source = |from, hops, header| Some(ClientAddressParameters { from, hops, header });
    DataPlaneParameters {
        client_address: match (hops, header) {
            _ if !listed.is_empty() => source(ClientAddressSource::TrustedProxies, None, None),
            (Some(_), _) => source(ClientAddressSource::Hops, hops, None),
            (None, Some(name)) => source(ClientAddressSource::Header, None, Some(name)),
            (None, None) => None,
        },
        proxy_protocol: (has_protocol && !proxies.is_empty())
            .then(|| ProxyProtocolParameters { optional, ..Default::default() }),
        trusted_proxies: (!proxies.is_empty()).then_some(proxies),
        ..DataPlaneParameters::default()
    }
}

/// Returns the `tls.options` of the listeners.
fn tls_options(fields: &mut Fields<'_>) -> Vec<(&'static str, String)> {
    let mut options = Vec::new();
    match fields.text("tls.minVersion") {
        Some("1.3") => options.push(("postern.dev/tls-min-version", "1.3".into())),
        Some("1.0" | "1.1") => fields.changed("tls.minVersion", "Postern needs at least TLS 1.2"),
        Some("1.2" | "Auto") | None => {}
        Some(_) => fields.unsupported("tls.minVersion", "use \"1.2\" or \"1.3\""),
    }
    if !fields.accept("tls.maxVersion", "1.3") && !fields.accept("tls.maxVersion", "Auto") {
        fields.changed("tls.maxVersion", "Postern always offers TLS 1.3");
    }
    let lists = [
        ("alpnProtocols", "postern.dev/alpn", ","),
        ("ciphers", "postern.dev/tls-cipher-suites", ":"),
        ("ecdhCurves", "postern.dev/tls-groups", ","),
    ];
    for (name, option, separator) in lists {
        let value = fields.texts(&format!("tls.{name}")).join(separator);
        if !["", "h2,http/1.1"].contains(&value.as_str()) {
            options.push((option, value));
        }
    }
    fields.changed("tls.ciphers", "suites other than ECDHE with AES-GCM or ChaCha20 are left out");
    options
}
