/// The documents and paths of the `JSON.*` commands.
///
/// A document is UTF-8 text in a canonical form: no white space, no repeated names, and one
/// spelling for each string and number. Members keep their order. Paths select ranges of that text
/// and edits splice it. A long array or object is a `Container` of such texts.
@NullMarked
package dev.varve.server.datatype.json;

import org.jspecify.annotations.NullMarked;
