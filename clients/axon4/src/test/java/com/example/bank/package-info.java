/// An example: bank accounts with Axon and Spring Boot. Nothing in it refers to Ridgeline.
@NullMarked
package com.example.bank;

import org.jspecify.annotations.NullMarked;
