//! Misspelled path types of an Ingress.

use postern_api::manifest::{Source, read_kind};
use serde_json::Value;

const VERSION: &str = "networking.k8s.io/v1";

#[test]
fn misspelled_path_type_is_an_error_if_it_would_expose_more_paths() {
    for (path_type, errors) in [("Exact", 0), ("exact", 1), ("Excat", 1), ("Prefix", 0), ("prefix", 0)] {
        let rule = format!("{{http: {{paths: [{{path: /a, pathType: {path_type}}}]}}}}");
        let text = format!("{{apiVersion: {VERSION}, kind: Ingress, spec: {{rules: [{rule}]}}}}");
        let (read, found) =
            read_kind::<Value>(&[Source { name: "ingress".into(), text }], VERSION, "Ingress");
        assert_eq!((read.len(), found.len()), (1 - errors, errors), "{path_type}");
    }
}
