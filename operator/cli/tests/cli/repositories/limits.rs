//! Input that is too large is refused quickly and within 2 GB of memory, and large dumps of clusters are read.

use std::fs::File;
use std::process::Command;

use postern_support::folder::Folder;
use postern_support::run::program;
use postern_support::transcript::transcript;

use super::{ROUTE, app};

/// Asserts the exit code and parts of the transcript of a command line with at most 2 GB of memory. The limit on its time is one
/// on CPU time, which a busy machine does not change.
#[track_caller]
fn expect(folder: &Folder, line: &str, code: u8, parts: &[&str]) {
    let script = format!("ulimit -v 2000000 && ulimit -t 40 && exec \"$0\" {line}");
    let output = Command::new("sh").current_dir(&folder.0).args(["-c", &script]).arg(program()).output();
    let seen = transcript(line, &output.expect("the shell starts"));
    assert!(seen.contains(&format!("\nexit code: {code}\n")), "{seen}");
    parts.iter().for_each(|part| assert!(seen.contains(part), "expected `{part}`:\n{seen}"));
}

#[test]
fn an_object_that_is_too_large_is_refused_without_reading_its_rest() {
    let large =
        format!("apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\nx: [{}]\n", "1,".repeat(25_000_000));
    let (valid, invalid) = (ROUTE.replace("app", "after"), ROUTE.replace("app.test", "App"));
    let folder = app("values", &[("large.yaml", &[large, valid, invalid].join("---\n"))]);
    expect(&folder, "table -f .", 1, &["large.yaml:4:", "more than 16 MiB", "after.test", "large.yaml:22:5"]);
    folder.write("large.yaml", format!("kind: ConfigMap\nx: [{}]\n", "a,".repeat(1_000_000)));
    expect(&folder, "table -f .", 1, &["large.yaml:2:", "more than 1000000 values", "app.test"]);
}

#[test]
fn errors_of_one_object_are_counted_past_a_limit() {
    let fields = String::from_iter((0..100_000).map(|number| format!("  f{number}: 1\n")));
    let route = format!(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {{name: a}}\nspec:\n{fields}"
    );
    let folder = app("errors", &[("errors.yaml", &route)]);
    expect(&folder, "table -f .", 1, &["`f99`", "errors.yaml:105:3", "has 99900 more errors", "app.test"]);
}

#[test]
fn too_many_routes_are_refused_before_they_are_parsed() {
    let folder = app("routes", &[("routes.yaml", &format!("---\n{ROUTE}").repeat(400_000))]);
    expect(&folder, "table -f .", 3, &["routes.yaml: with this file, the objects exceed", "--no-size-limit"]);
}

#[test]
fn a_file_has_a_limit_and_all_files_have_one_that_can_be_lifted() {
    let folder = app("bytes", &[]);
    File::create(folder.0.join("large.yaml")).and_then(|file| file.set_len(257 << 20)).expect("it is sparse");
    expect(&folder, "table -f large.yaml", 3, &["larger than 256 MiB"]);
    // An unoptimized program takes minutes to look through this much.
    if postern_dataplane_support::test_size(true, false) {
        return;
    }
    // A template is not parsed.
    folder.write("large.yaml", "");
    folder.write("chart/Chart.yaml", "name: chart\n");
    folder.write("chart/templates/large.yaml", format!("a: b\nc: d\n{}", "#".repeat(130 << 20)));
    expect(&folder, "table -f .", 0, &["app.test"]);
    expect(&folder, "table -f . -f . -f . -f .", 3, &["larger than 512 MiB", "--no-size-limit"]);
    expect(&folder, "table -f . -f . -f . -f . --no-size-limit", 0, &["app.test"]);
}

#[test]
fn a_long_list_of_objects_is_read_in_parts() {
    let filler = format!("[{}]", "a,".repeat(26_000));
    let pods = format!("- {{apiVersion: v1, kind: Pod, x: {filler}}}\n").repeat(5);
    let route = ROUTE.replace("app", "last").replace('\n', "\n  ");
    let folder =
        app("list", &[("dump.yaml", &format!("apiVersion: v1\nitems:\n{pods}- {route}\nkind: List\n"))]);
    expect(&folder, "table -f .", 0, &["ignored 5 objects of kind Pod", "last.test"]);
    // The items of a list of one kind have no type of their own.
    let service =
        |name| format!("- {{metadata: {{name: {name}}}, spec: {{ports: [{{port: 80}}]}}, x: {filler}}}\n");
    let services = ["first", "b", "c", "d", "last"].map(service).concat();
    folder.write("dump.yaml", format!("kind: ServiceList\napiVersion: v1\nitems:\n{services}"));
    folder.write("routes.yaml", ["first", "last"].map(|name| ROUTE.replace("app", name)).join("---\n"));
    expect(&folder, "status -f . --quiet", 0, &[]);
}
