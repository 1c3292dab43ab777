/// Tests of the formats, each on a store that its own library made.
package dev.varve.foreign;
