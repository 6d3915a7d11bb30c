/// A booking service with a seat limit, a read model, a payment timeout and an erasure.
@NullMarked
package com.example.tickets;

import org.jspecify.annotations.NullMarked;
