"""Starts Chromium without a display."""

import os

FLAGS = [
    "--headless",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-sync",
    "--disable-component-update",
    "--ignore-certificate-errors",
    "--enable-logging=stderr",
]


def open_page(stage, url):
    """Opens a page with a new profile. Chromium runs until the stage ends."""
    # Chromium does not start as root otherwise.
    as_root = ["--no-sandbox"] if os.geteuid() == 0 else []
    stage.start("chromium", "chromium", *FLAGS, *as_root, f"--user-data-dir={stage.folder}/profile", url)
