package io.ridgeline.runtime.access;

import io.grpc.MethodDescriptor;

/// A unary gRPC method with the command that answers it: a row in the table of a feature's calls.
/// Methods of the service `Admin` need the role `operator`, unless `MethodRights` makes an
/// exception; a command checks any further rights itself.
public record UnaryMethod<Q, R>(MethodDescriptor<Q, R> descriptor, Command<Q, R> command) {}
