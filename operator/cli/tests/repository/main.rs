//! Checks of the repository as a whole: its pages, its layout, and what earlier releases have promised.

mod files;
mod layout;
mod pages;
mod reference;
mod released;
