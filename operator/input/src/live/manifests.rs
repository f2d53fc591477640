//! Reads objects of a cluster as manifests, for kinds that are not translated.

use kube::core::TypeMeta;
use kube::core::discovery::ApiResource;
use postern_output::failure::Failure;
use postern_output::notice::Notice;
use postern_translate::kinds::Scope;
use postern_translate::manifest::Source;
use serde_json::json;

use super::access::{Connection, unanswered};
use super::list::{Limit, list, summary};

/// Reads the objects of some namespaced kinds. If not all objects of a kind can be read, a warning is printed that ends with the
/// text paired with the kind. The second result is whether listing a kind failed for another reason than permissions.
///
/// Fails if the API server does not answer.
pub fn read(
    Connection { runtime, client, namespace: default, .. }: &Connection,
    namespace: Option<&str>,
    kinds: &[(ApiResource, &str)],
) -> Result<(Vec<Source>, bool), Failure> {
    let namespace = namespace.unwrap_or(default);
    let (mut text, mut is_incomplete) = (String::new(), false);
    for (resource, consequence) in kinds {
        let ApiResource { api_version, kind, .. } = resource;
        let listed = runtime.block_on(list(client, Scope::Namespaced, resource, namespace));
        let (objects, limit) = listed.map_err(|error| unanswered(kind, &error))?;
        summary(limit.iter().map(|limit| (kind.as_str(), limit)), consequence)
            .inspect(|it| Notice::warning(it).print());
        is_incomplete |= matches!(limit, Some(Limit::Failing(_)));
        for mut object in objects {
            // The items of a list have no `apiVersion` and `kind`.
            object.types = Some(TypeMeta { api_version: api_version.clone(), kind: kind.clone() });
            text += &format!("{}\n", json!(object));
        }
    }
    Ok((vec![Source { name: "cluster".into(), text }], is_incomplete))
}
