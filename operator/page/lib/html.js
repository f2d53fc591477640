// The template tag of all components. Interpolated strings become text nodes or attribute values, and never markup.
import htm from "htm";
import { h } from "preact";

export const html = htm.bind(h);
