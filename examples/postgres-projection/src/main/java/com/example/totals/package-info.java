/// Projections that count each event exactly once in PostgreSQL.
@NullMarked
package com.example.totals;

import org.jspecify.annotations.NullMarked;
