//! The saved configuration is loaded completely or not at all, and only its owner can read it.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use postern_config::{Certificate, Config, Listener, ObjectKey, PrivateKey, Protocol, VersionedConfig};
use postern_dataplane::last_good::{Journal, LoadError, load};

fn contents() -> VersionedConfig {
    let mut config = Config::default();
    let listener = Listener::new(80, Protocol::Http, None);
    config.listeners.insert("web".into(), listener.into());
    let certificate = Certificate { chain: "chain".into(), key: PrivateKey::new("canary") };
    config.certificates.insert(ObjectKey::new("shop", "tls"), certificate.into());
    VersionedConfig::new(&config)
}

fn file(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("last-good");
    fs::create_dir_all(&folder).expect("a folder");
    let file = folder.join(name);
    let _ = fs::remove_file(&file);
    file
}

#[test]
fn saved_configuration_round_trips_with_owner_only_permissions() {
    let file = file("whole.json");
    assert!(matches!(load(&file), Ok(None)), "there is none yet");
    fs::write(file.with_extension("new"), "left by an earlier run").expect("a file");
    for _ in 0..2 {
        Journal::new(file.clone()).save(&contents(), &BTreeMap::new()).expect("saved");
        let loaded = load(&file).expect("intact").expect("there is one");
        let mut config = Config::default();
        config.apply(loaded.delta);
        assert_eq!(VersionedConfig::new(&config), contents());
        assert_eq!((loaded.version, loaded.digests), (Some(contents().version), contents().inventory));
        let mode = fs::metadata(&file).expect("a file").permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
    }
}

#[test]
fn damaged_file_is_rejected_without_leaking_keys() {
    let file = file("damaged.json");
    Journal::new(file.clone()).save(&contents(), &BTreeMap::new()).expect("saved");
    let whole = fs::read(&file).expect("a file");
    for end in [0, 5, 30, whole.len() / 2, whole.len() - 1] {
        fs::write(&file, &whole[..end]).expect("a file");
        let error = load(&file).expect_err("cut off");
        assert!(matches!(error, LoadError::Format | LoadError::Damaged), "{end}: {error}");
        assert!(!error.to_string().contains("canary"));
    }
    let text = String::from_utf8(whole).expect("text").replace("canary", "others");
    fs::write(&file, text).expect("a file");
    assert!(matches!(load(&file), Err(LoadError::Damaged)));
}

#[test]
fn changes_are_appended_within_bounds_and_an_unfinished_one_is_left_out() {
    let (file, cut) = (file("changes.json"), file("cut.json"));
    let loaded = |file: &PathBuf| {
        let mut config = Config::default();
        config.apply(load(file).expect("intact").expect("there is one").delta);
        config
    };
    let (mut journal, mut config) = (Journal::new(file.clone()), Config::clone(&contents().config));
    let (mut text, mut appended) = (String::from("nothing"), 0);
    for port in 1..200 {
        let before = config.clone();
        let listener = (port % 7 != 0).then(|| Listener::new(port, Protocol::Http, None).into());
        config.listeners.set(&format!("l{}", port % 20), listener);
        journal.save(&VersionedConfig::new(&config), &BTreeMap::new()).expect("saved");
        assert_eq!(loaded(&file), config);
        let former = std::mem::replace(&mut text, fs::read_to_string(&file).expect("a file"));
        assert!(text.len() <= 2 * (text.find('\n').expect("a line") + 1));
        if text.starts_with(&former) {
            appended += 1;
            fs::write(&cut, &text[..text.len() - 9]).expect("a file");
            assert_eq!(loaded(&cut), before);
        }
    }
    assert!(appended > 150, "{appended}");
}

#[test]
fn removed_private_key_does_not_stay_in_the_file() {
    let file = file("keys.json");
    let mut journal = Journal::new(file.clone());
    for config in [contents(), VersionedConfig::default()] {
        journal.save(&config, &BTreeMap::new()).expect("saved");
    }
    assert!(!fs::read_to_string(&file).expect("a file").contains("canary"));
}
