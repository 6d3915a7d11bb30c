package com.example.library;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/// Lends a book to two members in turn.
@SpringBootApplication
public class LibraryApplication {
    public static void main(String[] arguments) {
        try (var application = SpringApplication.run(LibraryApplication.class, arguments)) {
            Loans loans = application.getBean(Loans.class);
            System.out.println("Alice gets the book: " + loans.lend("emma", "alice"));
            System.out.println("Bob gets it, too: " + loans.lend("emma", "bob"));
            System.out.println("Alice returns it: " + loans.takeBack("emma", "alice"));
        }
    }
}
