/// An example: a library that lends each book to one member at a time.
@NullMarked
package com.example.library;

import org.jspecify.annotations.NullMarked;
