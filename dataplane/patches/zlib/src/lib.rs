//! Stands in for zlib-ng, which pingora-core depends on for compression and whose build needs CMake. Postern never
//! compresses, so plain zlib, which needs a C compiler only, satisfies the linker.

pub use libz_sys::*;
