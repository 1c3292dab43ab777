/// Reads xlsx workbooks as streams of XML, within limits on size and nesting.
@NullMarked
package dev.varve.cli.workbook;

import org.jspecify.annotations.NullMarked;
