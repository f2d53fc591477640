//! What the container of ingress-nginx says beyond its arguments: its version, and the files that it replaces.

use k8s_openapi::api::core::v1::Container;
use postern_translate::snapshot::NginxVersion;

/// Returns the version of ingress-nginx in the tag of the image, if it has one. Old versions have laxer defaults, such
/// as allowing snippets, and a private build may have its own numbering. So a tag below 1.12 is trusted only if the
/// image has a usual name.
pub fn version(container: &Container) -> Option<NginxVersion> {
    let (name, tag) = container.image.as_deref()?.split('@').next()?.rsplit('/').next()?.split_once(':')?;
    let version: NginxVersion =
        tag.trim_start_matches(|letter: char| !letter.is_ascii_digit()).parse().ok()?;
    let has_flag_of_1 = container.args.iter().flatten().any(|word| word.starts_with("--controller-class"));
    let is_credible = ["controller", "ingress"].iter().any(|word| name.contains(word))
        && (version >= NginxVersion::new(1, 0) || !has_flag_of_1);
    (is_credible || version >= NginxVersion::new(1, 12)).then_some(version)
}

/// Returns the mounts that may replace the configuration of ModSecurity, and so make it block requests.
pub fn modsecurity_mounts(container: &Container) -> impl Iterator<Item = &str> {
    let paths = container.volume_mounts.iter().flatten().map(|mount| mount.mount_path.trim_end_matches('/'));
    paths.filter(|path| {
        path.strip_prefix("/etc/nginx").is_some_and(|rest| rest.is_empty() || rest.contains("modsecurity"))
    })
}
