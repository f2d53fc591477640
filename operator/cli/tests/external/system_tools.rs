//! Examples of the help and the manual whose check needs `mkdir` or `gzip`.

use std::fs;
use std::process::Command;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::pages::recipe_of;
use postern_support::run::program;
use postern_support::server::Server;
use postern_support::transcript::{finish, run};

#[test]
fn examples_of_completions_work_in_an_empty_home() {
    let help = String::from_utf8(run("completions --help", "").stdout).expect("UTF-8");
    let (_, examples) = help.split_once("Examples:\n").expect("the help has examples");
    let home = Folder::with_shop("completions");
    let mut shell = Command::new("/bin/sh");
    shell.args(["-ec", &examples.replace("  postern ", "\"$0\" ")]).arg(program()).env("HOME", &home.0);
    let output = finish(shell, "");
    assert!(output.status.success(), "{output:?}");
    assert!(home.0.join(".config/fish/completions/postern.fish").is_file());
}

#[test]
fn gzip_decodes_a_response_of_the_recipe_for_compression() {
    let recipe = recipe_of("../../docs/guides/policies.md", "Compress responses with gzip");
    let folder = Folder::with("recipe-gzip", &[("recipe.yaml", recipe.as_str())]);
    fs::copy("../../docs/quickstart.yaml", folder.0.join("quickstart.yaml")).expect("the example exists");
    let mut server = Server::start_in(&folder.0, ["-f", ".", "--dev", "--bind", "80=127.0.0.1:0"]);
    let long = format!("/menu/{}", "coffee-".repeat(300));
    let response = get(server.listener("cafe/web http"), "cafe.localhost", &long, &["accept-encoding: gzip"]);
    let file = folder.0.join("body.gz");
    fs::write(&file, &response.bytes).expect("writable");
    let decoded = Command::new("gzip").arg("-dc").arg(file).output().expect("gzip is installed").stdout;
    assert!(
        String::from_utf8_lossy(&decoded).contains(&long) && response.bytes.len() < long.len() / 2,
        "{response:?}"
    );
}
