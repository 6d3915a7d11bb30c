/// An example: courses with limited places, and students who may take two of them.
@NullMarked
package com.example.university;

import org.jspecify.annotations.NullMarked;
