/// An example: a theatre that gives each seat of a show to one guest.
@NullMarked
package com.example.seats;

import org.jspecify.annotations.NullMarked;
