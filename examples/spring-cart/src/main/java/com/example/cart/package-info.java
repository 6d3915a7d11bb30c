/// A shopping cart: an aggregate, a projection and their HTTP endpoints.
@NullMarked
package com.example.cart;

import org.jspecify.annotations.NullMarked;
