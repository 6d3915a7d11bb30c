package io.ridgeline.runtime.node.service;

import static io.ridgeline.runtime.call.UnaryResponses.answer;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.ListRetentionRulesRequest;
import io.ridgeline.api.v1.ListRetentionRulesResponse;
import io.ridgeline.api.v1.RemoveRetentionRuleRequest;
import io.ridgeline.api.v1.ResumeRetentionRequest;
import io.ridgeline.api.v1.ResumeRetentionResponse;
import io.ridgeline.api.v1.RetentionChange;
import io.ridgeline.api.v1.RetentionGrpc;
import io.ridgeline.api.v1.SetRetentionRuleRequest;
import io.ridgeline.api.v1.SetStreamMetadataRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.retention.RetentionService;
import io.ridgeline.runtime.store.Stores;

/// The gRPC service for the rules of retention.
@GrpcService
public final class RetentionRulesService extends RetentionGrpc.RetentionImplBase {
    private final RetentionService retention;
    private final Stores stores;
    private final AuditLog audit;

    RetentionRulesService(RetentionService retention, Stores stores, AuditLog audit) {
        this.stores = stores;
        this.retention = retention;
        this.audit = audit;
    }

    @Override
    public void setRetentionRule(
            SetRetentionRuleRequest request, StreamObserver<RetentionChange> observer) {
        answer(
                observer,
                () -> audit.run(request, () -> retention.set(request, CallAccess.current())));
    }

    @Override
    public void removeRetentionRule(
            RemoveRetentionRuleRequest request, StreamObserver<RetentionChange> observer) {
        answer(
                observer,
                () -> audit.run(request, () -> retention.remove(request, CallAccess.current())));
    }

    @Override
    public void listRetentionRules(
            ListRetentionRulesRequest request,
            StreamObserver<ListRetentionRulesResponse> observer) {
        answer(observer, () -> retention.list(request, CallAccess.current()));
    }

    @Override
    public void resumeRetention(
            ResumeRetentionRequest request, StreamObserver<ResumeRetentionResponse> observer) {
        answer(observer, () -> audit.run(request, () -> retention.resume(CallAccess.current())));
    }

    @Override
    public void setStreamMetadata(
            SetStreamMetadataRequest request, StreamObserver<AppendResponse> observer) {
        answer(observer, () -> stores.ofCurrentCall().setMetadata(request));
    }
}
