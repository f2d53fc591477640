//! The files of the page, which are embedded in the program. No path of a request ever reaches the file system.

use std::sync::LazyLock;

use axum::response::{IntoResponse, Response};
use http::{Method, StatusCode, Uri, header};

/// Pairs each name with the content of that file below `operator/page`.
macro_rules! embed {
    ($($name:literal,)*) => {
        &[$(($name, include_str!(concat!("../../../../../page/", $name))),)*]
    };
}

const FILES: &[(&str, &str)] = embed![
    "app.js",
    "header.js",
    "icon.svg",
    "lib/api.js",
    "lib/format.js",
    "lib/html.js",
    "lib/location.js",
    "lib/queries.js",
    "lib/selection.js",
    "main.js",
    "panel/changes.js",
    "panel/details.js",
    "panel/explanation.js",
    "panel/panel.js",
    "panel/policy.js",
    "panel/problems.js",
    "panel/replay.js",
    "panel/traffic.js",
    "parts/basics.js",
    "parts/chart.js",
    "parts/icon.js",
    "parts/verdicts.js",
    "request-box.js",
    "styles/panel.css",
    "styles/shell.css",
    "styles/theme.css",
    "styles/topology.css",
    "topology/canvas.js",
    "topology/edges.js",
    "topology/graph.js",
    "topology/layout.js",
    "topology/nodes.js",
    "topology/path.js",
    "topology/toolbar.js",
    "vendor/htm/htm.mjs",
    "vendor/preact/hooks.mjs",
    "vendor/preact/preact.mjs",
];

/// The HTML with a link to each module. Otherwise a browser finds the modules one level of imports at a time.
static INDEX: LazyLock<String> = LazyLock::new(|| {
    let modules = FILES.iter().filter(|(name, _)| name.ends_with("js"));
    let links = modules.map(|(name, _)| format!(r#"<link rel="modulepreload" href="{name}" />"#));
    include_str!("../../../../../page/index.html").replace("<!-- modules -->", &String::from_iter(links))
});

/// Returns the name and the content of the file at a path of a request.
pub fn find(path: &str) -> Option<(&'static str, &'static str)> {
    match path.strip_prefix('/')? {
        "" | "index.html" => Some(("index.html", &INDEX)),
        name => FILES.iter().copied().find(|(other, _)| *other == name),
    }
}

/// Returns the import map of the HTML, which has to be inline.
pub fn import_map() -> &'static str {
    let after = find("/").and_then(|(_, html)| html.split_once(r#"<script type="importmap">"#));
    after.and_then(|(_, rest)| rest.split("</script>").next()).unwrap_or_default()
}

/// Responds with a file.
pub async fn serve(method: Method, uri: Uri) -> Response {
    let Some((name, content)) = find(uri.path()) else {
        return (StatusCode::NOT_FOUND, "not found\n").into_response();
    };
    if ![Method::GET, Method::HEAD].contains(&method) {
        return (StatusCode::METHOD_NOT_ALLOWED, "only GET is allowed\n").into_response();
    }
    let kind = match name.rsplit('.').next() {
        Some("html") => "text/html; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("svg") => "image/svg+xml",
        _ => "text/javascript; charset=utf-8",
    };
    ([(header::CONTENT_TYPE, kind)], content).into_response()
}
