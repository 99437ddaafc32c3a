/** An application that is open only to Spring and the starter. It has no tests, because Surefire would open it further. */
package example.shop;
