# The tests that are not repeated over HTTP/3, by the reason. An entry is the name of a test, or of a module.

they open their own ports, or send no requests: ["forwarding::", "plane::", "repeated::", "tls_settings::"]
