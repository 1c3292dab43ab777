/// A LangChain4j embedding store on a Varve table.
@NullMarked
package dev.varve.langchain4j;

import org.jspecify.annotations.NullMarked;
