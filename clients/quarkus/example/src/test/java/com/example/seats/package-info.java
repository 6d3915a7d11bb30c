/// Tests of the example, which get their store from the Dev Service.
@NullMarked
package com.example.seats;

import org.jspecify.annotations.NullMarked;
