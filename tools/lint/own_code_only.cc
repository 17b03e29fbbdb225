// A plugin for clang-tidy that hides the declarations of system headers from its checks.
//
// clang-tidy reports nothing there. But the first check that asks for a node's parent has it visit
// all of them, which takes longer than all checks together.
#include <clang/AST/ASTConsumer.h>
#include <clang/AST/ASTContext.h>
#include <clang/AST/Decl.h>
#include <clang/Basic/SourceManager.h>
#include <clang/Frontend/FrontendPluginRegistry.h>

#include <memory>
#include <string>
#include <vector>

namespace {

class scope_setter final : public clang::ASTConsumer {
  void HandleTranslationUnit(clang::ASTContext& context) override {
    std::vector<clang::Decl*> own;
    for (clang::Decl* d : context.getTranslationUnitDecl()->decls())
      if (!context.getSourceManager().isInSystemHeader(d->getLocation())) own.push_back(d);
    context.setTraversalScope(own);
  }
};

class plugin final : public clang::PluginASTAction {
  std::unique_ptr<clang::ASTConsumer> CreateASTConsumer(clang::CompilerInstance& /*compiler*/,
                                                        llvm::StringRef /*file*/) override {
    return std::make_unique<scope_setter>();
  }
  bool ParseArgs(const clang::CompilerInstance& /*compiler*/,
                 const std::vector<std::string>& /*arguments*/) override {
    return true;
  }
  ActionType getActionType() override { return AddBeforeMainAction; }
};

const clang::FrontendPluginRegistry::Add<plugin> registration("own-code-only", "");

}  // namespace
