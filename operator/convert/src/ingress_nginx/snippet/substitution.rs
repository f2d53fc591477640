//! Reads `sub_filter` and the directives that configure it.

use super::catalog::swallows_guard;
use crate::ingress_nginx::annotations::switch;

/// The `sub_filter` directives of one level of nginx's configuration, such as a location. Each setting is inherited separately.
#[derive(Clone, Debug, Default, PartialEq)]
pub(in crate::ingress_nginx) struct Substitution {
    /// `sub_filter`: texts with their replacements.
    pub(in crate::ingress_nginx) texts: Option<Vec<(String, String)>>,
    /// Whether `sub_filter_once` is on, so that each text is replaced only once.
    pub(in crate::ingress_nginx) once: Option<bool>,
    /// The media types in `sub_filter_types`.
    pub(in crate::ingress_nginx) types: Option<Vec<String>>,
    /// Whether `sub_filter_last_modified` is on.
    pub(in crate::ingress_nginx) keeps_validators: Option<bool>,
}

impl Substitution {
    /// Adds a `sub_filter` directive or one of its settings; `None` unless it is valid.
    pub(super) fn add(&mut self, name: &str, arguments: &[&str]) -> Option<()> {
        match (name, arguments) {
            ("sub_filter", [from, to]) => {
                self.texts.get_or_insert_default().push(((*from).into(), (*to).into()))
            }
            ("sub_filter_once", [value]) => self.once = Some(switch(value)?),
            ("sub_filter_last_modified", [value]) => self.keeps_validators = Some(switch(value)?),
            ("sub_filter_types", [_, ..]) if !swallows_guard(arguments) => {
                self.types.get_or_insert_default().extend(arguments.iter().map(|name| (*name).to_owned()));
            }
            _ => return None,
        }
        Some(())
    }

    /// Returns the `sub_filter` settings, with those that are not set inherited from `outer`.
    pub(super) fn or(self, outer: Self) -> Self {
        Self {
            texts: self.texts.or(outer.texts),
            once: self.once.or(outer.once),
            types: self.types.or(outer.types),
            keeps_validators: self.keeps_validators.or(outer.keeps_validators),
        }
    }
}
