//! The parts that the explaining commands are made of, called without the program.

mod findings;
mod requests;
mod samples;
