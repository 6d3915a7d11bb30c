/// An example: shopping carts with Pekko Persistence. Only the configuration names the journal.
@NullMarked
package com.example.cart;

import org.jspecify.annotations.NullMarked;
