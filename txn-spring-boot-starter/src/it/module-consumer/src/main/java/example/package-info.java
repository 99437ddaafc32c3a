/** A named module that uses each part of the transaction starter. */
package example;
