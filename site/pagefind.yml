site: dist/html
# Not the source files, the design notes and the decisions: they would bury the users' pages.
glob: '{index,CHANGELOG,docs/getting-started/**/*,docs/events/**/*,docs/jobs/**/*,docs/webhooks/**/*,docs/streams/**/*,docs/batches/**/*,docs/nestjs/**/*,docs/kafka/**/*,docs/operations/**/*,docs/reference/**/*}.html'
root_selector: .rspress-doc
exclude_selectors: [.rp-header-anchor]
quiet: true
