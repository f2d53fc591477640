//! `postern init` writes the example, and the commands that it prints work.

use std::fs;
use std::path::Path;
use std::process::Output;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::server::Server;
use postern_support::transcript::{finish, words};

fn run_in(folder: &Path, line: &str) -> Output {
    let mut command = postern();
    command.current_dir(folder).args(words(line));
    finish(command, "")
}

#[test]
fn printed_commands_work_outside_of_the_repository() {
    let folder = Folder::with_shop("init");
    for line in ["init", "init 'new/my gateway'"] {
        let output = run_in(&folder.0, line);
        assert!(output.status.success(), "{output:?}");
        let text = String::from_utf8(output.stdout).expect("UTF-8");
        let commands = Vec::from_iter(text.lines().filter_map(|line| line.strip_prefix("  postern ")));
        let [serve, route, test] = commands[..] else { panic!("three commands in {text}") };
        for line in [route, test] {
            let output = run_in(&folder.0, line);
            assert!(output.status.success() && output.stderr.is_empty(), "{line}: {output:?}");
        }
        let arguments = words(&format!("{serve} --bind 80=127.0.0.1:0"));
        let mut server = Server::start_in(&folder.0, &arguments[1..]);
        assert!(text.contains("curl http://cafe.localhost:8080/menu\n"), "{text}");
        assert_eq!(get(server.listener("cafe/web http"), "cafe.localhost", "/menu", &[]).status, 200);
    }
}

#[test]
fn second_run_adds_what_is_missing_and_never_overwrites() {
    let folder = Folder::with_shop("init-again");
    let [manifests, tests] = ["quickstart.yaml", "quickstart.tests.yaml"].map(|name| folder.0.join(name));
    assert!(run_in(&folder.0, "init").status.success());
    assert_eq!(fs::read(&manifests).ok(), fs::read("../../docs/quickstart.yaml").ok());
    fs::remove_file(&tests).expect("it was written");
    assert!(run_in(&folder.0, "init").status.success() && tests.exists());

    fs::remove_file(&manifests).expect("it was written");
    let edited = fs::read_to_string(&tests).expect("it was written").replace("404", "410");
    fs::write(&tests, &edited).expect("writable");
    let output = run_in(&folder.0, "init");
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.code() == Some(1) && error.contains("`quickstart.tests.yaml` exists"),
        "{output:?}"
    );
    assert_eq!((manifests.exists(), fs::read_to_string(&tests).ok()), (false, Some(edited)));
}

#[test]
fn links_folders_and_files_in_the_way_are_left_alone() {
    let folder = Folder::with_shop("init-blocked");
    fs::create_dir_all(folder.0.join("nested/quickstart.yaml")).expect("a folder can be made");
    std::os::unix::fs::symlink("elsewhere", folder.0.join("quickstart.yaml")).expect("a link can be made");
    for line in ["init", "init nested", "init shop.yaml"] {
        let output = run_in(&folder.0, line);
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(1) && error.contains("choose another folder"), "{output:?}");
    }
    assert!(!folder.0.join("elsewhere").exists());
}

#[test]
fn file_of_tests_is_skipped_in_a_folder_and_explained_when_it_is_named() {
    let folder = Folder::with_shop("init-tests");
    fs::remove_file(folder.file()).expect("it was copied");
    assert!(run_in(&folder.0, "init").status.success());
    for line in ["status -f .", "lint -f .", "test -f . quickstart.tests.yaml", "diff . quickstart.yaml"] {
        let output = run_in(&folder.0, line);
        assert!(output.status.success() && output.stderr.is_empty(), "{line}: {output:?}");
    }
    let output = run_in(&folder.0, "status -f quickstart.tests.yaml");
    assert_eq!(
        (output.status.code(), &*String::from_utf8_lossy(&output.stderr)),
        (
            Some(3),
            "error: `quickstart.tests.yaml` contains tests, not manifests: run them with `postern test -f MANIFESTS \
             quickstart.tests.yaml`\n"
        )
    );
    // A list of objects is still read, even if one of them has the field of a test.
    fs::write(folder.0.join("list.yaml"), "- {kind: Gateway, request: GET http://a.test/}")
        .expect("writable");
    assert_eq!(run_in(&folder.0, "status -f .").status.code(), Some(1));
    fs::remove_file(folder.0.join("list.yaml")).expect("it was written");
    fs::remove_file(folder.0.join("quickstart.yaml")).expect("it was written");
    let output = run_in(&folder.0, "status -f .");
    assert!(
        String::from_utf8_lossy(&output.stderr).contains("`.` contains tests, not manifests"),
        "{output:?}"
    );
}
