module postern.dev/benches/models/load

go 1.27.0
