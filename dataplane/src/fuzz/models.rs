//! The laws of the scanner of requests to model servers, for any bytes.

use serde_json::Value;

use crate::codec::model_request::ModelRequest;

/// A parser that builds a tree reads the same model, and finds it under no other spelling. The prompt is made of parts of the body.
pub(super) fn body(bytes: &[u8]) {
    let Ok(request) = ModelRequest::scan(bytes) else {
        return assert!(!serde_json::from_slice::<Value>(bytes).is_ok_and(|tree| tree.is_object()));
    };
    assert!(request.prompt().iter().map(|part| part.len()).sum::<usize>() <= bytes.len());
    // A tree has limits that the scanner lacks: on depth, on numbers, and on halves of surrogate pairs.
    if let (Ok(model), Ok(Value::Object(tree))) = (request.model(), serde_json::from_slice(bytes)) {
        assert_eq!(tree.get("model").and_then(Value::as_str).map(str::as_bytes), Some(model.as_bytes()));
        assert_eq!(tree.keys().filter(|name| name.to_lowercase() == "model").count(), 1);
        assert_eq!(model.as_bytes().trim_ascii(), model.as_bytes());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Members, each with the model that it names for every server, or with whether some server could take it for the model.
    const MEMBERS: [(&str, Result<&str, bool>); 14] = [
        (r#""model":"a/b:1""#, Ok("a/b:1")),
        (r#""\u006dodel" : "\u0061\/é""#, Ok("a/é")),
        (r#""Model":"a""#, Err(true)),
        (r#""model\u0000x":"a""#, Err(true)),
        (r#""model":"a ""#, Err(true)),
        (r#""model":"a\u0000b""#, Err(true)),
        (r#""model":"""#, Err(true)),
        (r#""model":["a"]"#, Err(true)),
        (r#""model":null"#, Err(true)),
        (r#""models":"b""#, Err(false)),
        (r#""tools":[{"model":"b"}]"#, Err(false)),
        (r#""prompt":"\",\"model\":\"b""#, Err(false)),
        (r#""input":"half an emoji: \ud83d""#, Err(false)),
        (r#""temperature":1e999"#, Err(false)),
    ];

    #[test]
    fn model_is_read_exactly_if_every_server_would_agree() {
        let mut random = fastrand::Rng::with_seed(105);
        for _ in 0..5000 {
            let members =
                Vec::from_iter((0..random.usize(..5)).map(|_| MEMBERS[random.usize(..MEMBERS.len())]));
            let text = format!(" {{{}}}\r\n", Vec::from_iter(members.iter().map(|it| it.0)).join(",\n"));
            let mut text = [["", "\u{feff}"][random.usize(..2)], &text].concat().into_bytes();
            let expected =
                match Vec::from_iter(members.iter().map(|it| it.1).filter(|it| *it != Err(false)))[..] {
                    [Ok(model)] => Some(model.as_bytes()),
                    _ => None,
                };
            let read = ModelRequest::scan(&text).expect("it is an object").model().ok();
            assert_eq!(read.as_ref().map(|model| model.as_bytes()), expected, "{members:?}");
            body(&text);
            let place = random.usize(..text.len());
            text[place] = random.u8(..);
            body(&text);
            body(&text[..place]);
        }
    }

    #[test]
    fn only_one_object_is_a_request_however_deep_it_is() {
        for text in ["", "[]", r#""model""#, r#"{"model":"a"}{"model":"b"}"#, r#"{"model":"a",}"#, "{\0}\0"] {
            assert!(ModelRequest::scan(text.as_bytes()).is_err(), "{text}");
        }
        let deep = format!(r#"{{"tools":{}{},"model":"a"}}"#, "[".repeat(100_000), "]".repeat(100_000));
        assert_eq!(ModelRequest::scan(deep.as_bytes()).and_then(|it| it.model()).expect("a model"), "a");
    }
}
