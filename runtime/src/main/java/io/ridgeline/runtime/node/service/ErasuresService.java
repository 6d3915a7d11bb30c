package io.ridgeline.runtime.node.service;

import static io.ridgeline.runtime.call.UnaryResponses.answer;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EraseResponse;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.ErasureReceipt;
import io.ridgeline.api.v1.GetErasureReceiptRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.erasure.ErasureService;

/// The gRPC service for erasure.
@GrpcService
public final class ErasuresService extends ErasureGrpc.ErasureImplBase {
    private final ErasureService erasures;
    private final AuditLog audit;

    ErasuresService(ErasureService erasures, AuditLog audit) {
        this.erasures = erasures;
        this.audit = audit;
    }

    @Override
    public void erase(EraseRequest request, StreamObserver<EraseResponse> observer) {
        answer(
                audit.begin(ErasureService.forAudit(request), observer),
                () -> erasures.erase(request, CallAccess.current()));
    }

    @Override
    public void getErasureReceipt(
            GetErasureReceiptRequest request, StreamObserver<ErasureReceipt> observer) {
        answer(observer, () -> erasures.receipt(CallAccess.current()));
    }
}
