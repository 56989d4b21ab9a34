#!/bin/bash
# Installs the browser of the console's tests, and the fonts of its screenshot.
source "$(dirname "$0")/../kind/lib.sh"

command -v chromium >/dev/null || ! may_install || install_packages fonts-inter fonts-dejavu-core
need_packages chromium=chromium
