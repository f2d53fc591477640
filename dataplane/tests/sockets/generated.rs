//! Checks that generated code matches its proto file; `UPDATE=1` regenerates it.

use std::path::Path;
use std::{env, fs};

#[test]
fn generated_code_matches_the_proto_files() {
    for (folder, file, package) in [
        ("config/proto", "config.proto", "postern.config.v1"),
        ("proto", "ext_authz.proto", "envoy.service.auth.v3"),
        ("proto/ext_proc", "ext_proc.proto", "envoy.service.ext_proc.v3"),
        ("proto/ratelimit", "rls.proto", "envoy.service.ratelimit.v3"),
    ] {
        let folder = Path::new(folder);
        let committed = folder.join("generated.rs");
        let out = Path::new(env!("CARGO_TARGET_TMPDIR")).join("generated");
        fs::create_dir_all(&out).expect("a folder for the result");
        let files = protox::compile([file], [folder]).expect("the file compiles");
        tonic_prost_build::configure()
            .out_dir(&out)
            .bytes(".")
            .build_transport(false)
            .disable_comments(["."])
            .compile_fds(files)
            .expect("code generation");
        let made = fs::read_to_string(out.join(format!("{package}.rs"))).expect("the result");
        let present = fs::read_to_string(&committed).unwrap_or_default();
        // Everything would be compiled again after a file was written, even if it is as before.
        if present != made && env::var_os("UPDATE").is_some() {
            fs::write(&committed, &made).expect("the file can be written");
            continue;
        }
        assert!(present == made, "{} is out of date: run this test with UPDATE=1", committed.display());
    }
}
