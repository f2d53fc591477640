//! Reads, loads and translates objects, which is how every read-only command starts.

pub mod access_log;
pub mod conditions;
pub mod examined;
pub mod file;
pub mod folder;
pub mod ingresses;
pub mod kustomize;
pub mod live;
mod loading;
mod location;
pub mod messages;
pub mod name;
pub mod operator_flags;
pub mod options;
pub mod origin;
mod program;
pub mod refusals;
pub mod replay;
pub mod repository;
mod revision;
pub mod secret_files;
pub mod slices;
pub mod source;
pub mod test_files;
pub mod text;

pub use postern_explain::Input;

pub use self::loading::{
    Sources, Unread, analyze, load, load_versions, read, snapshot, sources, translate, translate_with,
};
pub use self::messages::{load_messages, note_messages};
